package org.rmqtt.cluster.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class MembershipFormatTest {
    @FormatSample(
            file = "raft-requests/membership.txt",
            writers = {Change.class, Membership.class})
    void changes(Sample sample) {
        for (Change.Kind kind : Change.Kind.values()) {
            Change change = new Change(kind, 2, kind == Change.Kind.JOIN ? "2-disk node2:6003" : "3");
            sample.add("request " + Change.SUBJECT, change.toBytes());
            assertThat(Change.of(change.toBytes())).isEqualTo(change);
        }
        Membership follower = new Membership(() -> null, () -> null, Map::of);
        PeerNetwork.Question request = new PeerNetwork.Question(2, new Change(Change.Kind.REMOVE, 2, "").toBytes());
        sample.add("response " + Change.SUBJECT + " of a follower", follower.answer(request));
        sample.add(
                "response " + Membership.RESIGN + " of a follower",
                follower.answerResign(new PeerNetwork.Question(2, new byte[0])));
    }
}
