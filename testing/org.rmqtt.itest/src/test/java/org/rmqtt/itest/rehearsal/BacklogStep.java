package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import org.rmqtt.itest.fixture.Peer;

/** A client with a long queue returns to each node in turn, sooner than the queue can follow it. */
final class BacklogStep {
    private static final String NAME = Ballast.PREFIX + "-roaming";
    private static final String PADDING = "x".repeat(64 << 10);
    private static final int MESSAGES = 600;

    private BacklogStep() {}

    static void run(Stage stage) throws Exception {
        try (Peer client = resume(stage.anyNode())) {
            assertThat(client.subscribe(NAME, 1)).isOne();
            client.disconnect();
        }
        try (Peer publisher = stage.anyNode().login(Peer.of(4, NAME + "-publisher"), "globex")) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(NAME, 1, i + PADDING);
            }
        }
        for (Node node : stage.site().nodes) {
            resume(node).close();
        }
        try (Peer client = resume(stage.anyNode())) {
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(client.take().text().equals(i + PADDING))
                        .as("queued message " + i)
                        .isTrue();
            }
        }
        stage.anyNode().login(Peer.of(4, NAME), "globex").close();
    }

    private static Peer resume(Node node) throws Exception {
        return node.login(Peer.of(4, NAME).resume(), "globex");
    }
}
