package org.rmqtt.cluster.raft.component;

import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class RestartTurnFormatTest {
    @FormatSample(file = "raft-requests/restart-turn.txt", writers = RestartTurn.class)
    void responses(Sample sample) {
        RestartTurn turn = new RestartTurn();
        sample.add("response " + RestartTurn.SUBJECT + " when idle", turn.answer());
        turn.seize();
        sample.add("response " + RestartTurn.SUBJECT + " when busy", turn.answer());
    }
}
