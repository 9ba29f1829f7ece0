package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.ClusterPool;
import org.rmqtt.itest.fixture.Peer;

/** The state of many subscriptions goes to disk, back, and to a node that lacks it; {@code .ci/soak} takes a million. */
@Tag("long")
@ClusterPool.Borrower
class SnapshotIT {
    private static final int COUNT = Integer.getInteger("rmqtt.subscriptions", 20_000);
    private static final int BATCH = 1000;

    private ClusterNodes nodes;

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void manySubscriptionsComeBackFromDiskAndGoToANodeWithAnEmptyOne() throws Exception {
        nodes = ClusterPool.borrow(Map.of("raft.snapshot_interval", "'1s'"));
        try (Client subscriber = Client.durable("many", nodes.port(1));
                Client marker = Client.durable("marker", nodes.port(1))) {
            for (int from = 0; from < COUNT; from += BATCH) {
                subscriber.subscribeAll(
                        IntStream.range(from, from + BATCH)
                                .mapToObj(i -> "many/" + i)
                                .toList(),
                        1);
            }
            IntStream.rangeClosed(1, 3).forEach(nodes::mark);
            marker.subscribe("marker", 1);
            IntStream.rangeClosed(1, 3)
                    .forEach(node -> nodes.awaitAll(node, "Raft snapshot at log entry", " persisted: "));
        }
        nodes.kill(3);
        nodes.launch(3);
        nodes.awaitAll(3, "state machine starts from the snapshot");
        nodes.awaitUp(3);
        find(3);
        nodes.kill(3);
        nodes.wipe(3);
        nodes.launch(3);
        nodes.awaitUp(3);
        assertThat(nodes.node(3).output())
                .as("only the leader can have sent it")
                .contains("state machine starts from the snapshot");
        find(3);
    }

    /** A node knows all subscriptions: some of them are looked for. */
    private void find(int node) throws Exception {
        List<Integer> some = List.of(0, 1, COUNT / 3, COUNT / 2, COUNT - 1);
        try (Peer subscriber = Peer.of(5, "many").resume().connect(nodes.port(1));
                Client publisher = Client.clean("publisher", nodes.port(node))) {
            assertThat(subscriber.sessionPresent()).isTrue();
            for (int i : some) {
                publisher.publish("many/" + i, "x", 1);
                assertThat(subscriber.take().topic()).isEqualTo("many/" + i);
            }
            subscriber.disconnect();
        }
    }
}
