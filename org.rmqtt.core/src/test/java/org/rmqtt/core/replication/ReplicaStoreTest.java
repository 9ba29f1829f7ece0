package org.rmqtt.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.NodeJournal;

class ReplicaStoreTest {
    private static final long INBOX = 7;

    private final ReplicaStore store = new ReplicaStore(new NodeJournal(new SeededEnvironment(1)), clientId -> null);

    /** A client has left this node, come back and left again; the second session, which has nothing yet, is the quicker one. */
    @Test
    void nobodyIsToldThatACopyIsMissingWhileASessionMayStillHaveIt() {
        List<Object> answers = new ArrayList<>();
        store.expect(INBOX);
        store.snapshot(INBOX, answers::add);
        store.expect(INBOX);

        store.surrendered(INBOX, null);
        store.snapshot(INBOX, answers::add);
        assertThat(answers).isEmpty();

        store.surrendered(INBOX, null);
        assertThat(answers).hasSize(2);
        assertThat(store.size()).isZero();
    }
}
