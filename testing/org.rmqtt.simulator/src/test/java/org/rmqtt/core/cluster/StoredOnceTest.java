package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The payload of a message for many sessions is in one record of each node's journal. */
class StoredOnceTest {
    private static final String PAYLOAD = "one payload for all sessions";
    private static final List<String> CLIENTS =
            IntStream.range(0, 100).mapToObj(i -> "c" + i).toList();

    private final TestCluster nodes = TestCluster.unjoined(3);
    private final List<TestDisk> disks = new ArrayList<>();

    private static long payloads(TestDisk disk) {
        return disk.records().stream()
                .filter(record -> record.toByteString().toStringUtf8().contains(PAYLOAD))
                .count();
    }

    @Test
    void aMessageFor100OfflineSessionsIsStoredOnceOnEachNode() {
        for (TestNode node : nodes.all()) {
            TestDisk disk = nodes.newDisk();
            disks.add(disk);
            node.use(disk);
            nodes.join(node.id);
        }
        for (int i = 0; i < CLIENTS.size(); i++) {
            nodes.connect(CLIENTS.get(i), 1 + i % 3);
            nodes.disconnect(CLIENTS.get(i));
        }
        nodes.awaitReplicas(CLIENTS);

        nodes.await(nodes.node(1).publish(TestCluster.message(PAYLOAD)));

        assertThat(disks).map(StoredOnceTest::payloads).containsExactly(1L, 1L, 1L);
        CLIENTS.forEach(client -> nodes.awaitHeld(client, nodes.owner(client), PAYLOAD));
        nodes.until("the payload is dropped with its last entry", () -> disks.stream()
                .allMatch(disk -> payloads(disk) == 0));
    }
}
