package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;

/**
 * Clients with queued messages return to other nodes all at once, while the nodes have little bandwidth. All are served, other clients
 * are not held up, and the links carry at most three times the data.
 */
final class NarrowLinkStep {
    private static final String PREFIX = Ballast.PREFIX + "-narrow";
    private static final String PADDING = "x".repeat(30_000);
    private static final int SESSIONS = 12;
    private static final int MESSAGES = 30;
    private static final int MEGABITS = 20;
    private static final int NODE_PORT = 5363;
    private static final int RAFT_PORT = 6003;

    private NarrowLinkStep() {}

    static void run(Stage stage) throws Exception {
        Site site = stage.site();
        Node origin = stage.anyNode();
        for (int i = 0; i < SESSIONS; i++) {
            queue(origin, PREFIX + i);
        }
        for (Node node : site.nodes) {
            site.containers.limitBandwidth(node.host, MEGABITS, NODE_PORT, RAFT_PORT);
        }
        stage.bystander().onAllNodes(() -> move(stage, origin));
        site.nodes.forEach(Site::awaitReplicated);
        long sent = 0;
        for (Node node : site.nodes) {
            sent += site.containers.restoreBandwidth(node.host);
        }
        assertThat(sent).as("bytes sent between the nodes").isBetween(1L, 3L * SESSIONS * MESSAGES * PADDING.length());
        for (int i = 0; i < SESSIONS; i++) {
            origin.login(Peer.of(4, PREFIX + i), "globex").close();
        }
    }

    private static void queue(Node node, String name) throws Exception {
        try (Peer client = node.login(Peer.of(4, name).resume(), "globex");
                Peer publisher = node.login(Peer.of(4, name + "-publisher"), "globex")) {
            assertThat(client.subscribe(name, 1)).isOne();
            client.disconnect();
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(name, 1, i + PADDING);
            }
        }
    }

    private static void move(Stage stage, Node origin) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
        try {
            List<Future<List<String>>> clients = new ArrayList<>();
            for (int i = 0; i < SESSIONS; i++) {
                String name = PREFIX + i;
                Node target = stage.otherThan(origin);
                clients.add(threads.submit(() -> drain(target, name)));
            }
            stage.fleet().checkDelivery();
            for (Future<List<String>> client : clients) {
                assertThat(client.get())
                        .isEqualTo(IntStream.range(0, MESSAGES)
                                .mapToObj(Integer::toString)
                                .toList());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<String> drain(Node node, String name) throws Exception {
        List<String> numbers = new ArrayList<>();
        try (Peer client = node.login(Peer.of(4, name).resume(), "globex")) {
            while (numbers.size() < MESSAGES) {
                numbers.add(client.take().text().replace(PADDING, ""));
            }
        }
        return numbers;
    }
}
