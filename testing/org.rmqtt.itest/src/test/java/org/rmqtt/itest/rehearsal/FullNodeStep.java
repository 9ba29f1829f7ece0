package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Peer;

/** A publisher on another node fills the disk quota of one node with the backlog of an offline client, which then drains it. */
final class FullNodeStep {
    private static final String NAME = Ballast.PREFIX + "-full";
    private static final String PADDING = "x".repeat(256 << 10);
    private static final long HEADROOM = 16 << 20;
    private static final int QUOTA_EXCEEDED = 0x97;

    private FullNodeStep() {}

    static void run(Stage stage) throws Exception {
        Node full = stage.anyNode();
        Node entry = stage.site().nodes.size() > 1 ? stage.otherThan(full) : full;
        try (Peer client = full.login(Peer.of(4, NAME).resume(), "globex")) {
            assertThat(client.subscribe(NAME, 1)).isOne();
            client.disconnect();
        }
        stage.model().expectedErrors.add("The session storage is full");
        long quota = HEADROOM + storedBytes(full) * 4 / 3;
        setQuota(full, quota);
        try (Peer publisher = entry.login(Peer.of(5, NAME + "-publisher"), "globex")) {
            int accepted = 0;
            while (publisher.publish(NAME, 1, accepted + PADDING) != QUOTA_EXCEEDED) {
                accepted++;
                assertThat((long) accepted * PADDING.length())
                        .as("accepted bytes")
                        .isLessThan(quota);
            }
            assertThat(storedBytes(full)).as("stored bytes").isLessThan(quota);
            try (Peer client = full.login(Peer.of(4, NAME).resume(), "globex")) {
                for (int i = 0; i < accepted; i++) {
                    assertThat(client.take().text().equals(i + PADDING))
                            .as("queued message " + i)
                            .isTrue();
                }
                client.disconnect();
            }
            Model.eventually(
                    "the drained node accepts messages",
                    () -> assertThat(publisher.publish(NAME, 1, "again")).isZero());
        }
        full.login(Peer.of(4, NAME), "globex").close();
        setQuota(full, 0);
    }

    private static void setQuota(Node node, long bytes) throws Exception {
        node.call(
                "PUT",
                "/plugins/" + node.id() + "/rmqtt-session-storage/config",
                Map.of("storage.disk.max_size", Long.toString(bytes)));
    }

    private static long storedBytes(Node node) throws IOException {
        try (Stream<Path> files = Files.list(node.path(Node.DATA + "/sessions"))) {
            return files.filter(file -> file.toString().endsWith(".segment"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
