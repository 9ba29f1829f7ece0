package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;

/** More messages wait for an absent client than any node of its cluster may have in memory. */
@Tag("long")
class UnreadMessagesIT {
    private static final int MESSAGES = 1600;
    private static final String PADDING = "-".repeat(10_000);

    @TempDir
    Path directory;

    private static void take(Peer peer, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            assertThat(peer.take().text()).isEqualTo(i + PADDING);
        }
    }

    @Test
    void theyAreThereWhenTheirNodeIsKilledAndWhenTheirClientMoves() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(directory, 3)
                .brokerKey("mqtt.max_memory_percent", "5")
                .startAll()) {
            try (Peer peer = Peer.of(5, "waits").resume().connect(nodes.port(1))) {
                peer.subscribe("data", 2);
                peer.disconnect();
            }
            try (Client publisher = Client.clean("publisher", nodes.port(3))) {
                List<CompletableFuture<?>> acks = IntStream.range(0, MESSAGES)
                        .<CompletableFuture<?>>mapToObj(i -> publisher.send("data", i + PADDING, 2, false))
                        .toList();
                for (CompletableFuture<?> ack : acks) {
                    ack.get();
                }
            }
            nodes.kill(1);
            try (Peer peer = Peer.of(5, "waits").resume().connect(nodes.port(2))) {
                assertThat(peer.sessionPresent()).isTrue();
                take(peer, 0, MESSAGES / 2);
                peer.disconnect();
            }
            try (Peer peer = Peer.of(5, "waits").resume().connect(nodes.port(3))) {
                take(peer, MESSAGES / 2, MESSAGES);
                peer.expectNothing();
            }
        }
    }
}
