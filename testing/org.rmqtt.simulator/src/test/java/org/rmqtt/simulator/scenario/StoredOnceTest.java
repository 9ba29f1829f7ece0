package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The payload of a message for many sessions is in one record of each node's journal. */
class StoredOnceTest extends ScriptedScenario {
    private static final String PAYLOAD = "one payload for all sessions";
    private static final List<String> SUBSCRIBERS =
            IntStream.range(0, 100).mapToObj(i -> "c" + i).toList();

    private long payloads(SimNode node) {
        return records(node.id()).stream()
                .filter(record -> new String(record.toByteArray(), ISO_8859_1).contains(PAYLOAD))
                .count();
    }

    @Test
    void aMessageFor100OfflineSessionsIsStoredOnceOnEachNode() {
        create(SimCluster.Settings.of(3)).start();
        for (int i = 0; i < SUBSCRIBERS.size(); i++) {
            subscriber(SUBSCRIBERS.get(i), 1 + i % 3);
        }
        disconnect(SUBSCRIBERS);
        awaitReplicas(SUBSCRIBERS);

        await(submit(1, message(PAYLOAD)));

        assertThat(cluster.nodes()).map(this::payloads).containsExactly(1L, 1L, 1L);
        SUBSCRIBERS.forEach(client -> expectAt(client, owner(client), PAYLOAD));
        poll(
                "the payload is dropped with its last entry",
                () -> cluster.nodes().stream().allMatch(node -> payloads(node) == 0));
    }
}
