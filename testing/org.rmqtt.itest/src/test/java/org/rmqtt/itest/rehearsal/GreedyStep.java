package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** Faulty devices loop on one node. Every node must keep serving other clients, and any node must name the devices. */
final class GreedyStep {
    /** PUBLISH packets with QoS 0 and no payload, for several rounds of the work budget. */
    private static final byte[] FLOOD = HexFormat.of().parseHex("3003000178".repeat(100_000));

    /** Pairs of SUBSCRIBE and UNSUBSCRIBE; more than a connection may have in flight. */
    private static final int CHANGES = 200;

    private final Stage stage;
    private final Node node;

    /** The devices of an earlier step may still be listed. */
    private final String prefix;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> devices = new ArrayList<>();

    private GreedyStep(Stage stage) {
        this.stage = stage;
        node = stage.anyNode();
        prefix = "greedy" + stage.freshNumber() + "-";
    }

    static void run(Stage stage) throws Exception {
        stage.bystander().onAllNodes(new GreedyStep(stage)::overload);
    }

    private void overload() throws Exception {
        try (Peer flooder = node.login(Peer.of(4, prefix + "flood"), "globex");
                Peer subscriber = node.login(Peer.of(4, prefix + "subscribe"), "globex")) {
            // They are throttled, so on a busy machine their replies take longer than those of other clients.
            for (Peer greedy : List.of(flooder, subscriber)) {
                greedy.raw().patience((int) Await.TIMEOUT.toMillis());
            }
            repeat(() -> flood(flooder));
            repeat(() -> churn(subscriber));
            repeat(() -> assertThat(node.tryLogin(prefix + "password", Production.user("globex"), "outdated"))
                    .isNotZero());

            Node asked = stage.anyNode();
            Model.eventually("the API names the devices", () -> checkList(asked));
            until(
                    "the log names a device",
                    () -> Files.readAllLines(node.log()).stream()
                            .anyMatch(line -> line.contains("Throttling") && line.contains(prefix)));
            stage.fleet().checkDelivery();
            node.call("GET", "/health/ready", null);

            threads.shutdown();
            for (Future<?> device : devices) {
                device.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void repeat(Bystander.Procedure action) {
        devices.add(threads.submit(() -> {
            while (!threads.isShutdown()) {
                action.run();
            }
            return null;
        }));
    }

    private static void flood(Peer peer) throws IOException {
        peer.raw().send(FLOOD);
        peer.ping();
    }

    private static void churn(Peer peer) throws IOException {
        String packets = IntStream.rangeClosed(1, CHANGES)
                .mapToObj(id -> "8206%04x00017900a205%04x000179".formatted(id, CHANGES + id))
                .collect(Collectors.joining());
        peer.raw().send(HexFormat.of().parseHex(packets));
        for (int i = 0; i < 2 * CHANGES; i++) {
            assertThat(peer.raw().read().type()).as("SUBACK or UNSUBACK").isIn(9, 11);
        }
    }

    private void checkList(Node asked) throws Exception {
        JsonObject reply = asked.call("GET", "/throttled", null).object();
        List<String> rows = reply.getAsJsonArray("items").asList().stream()
                .map(JsonObject.class::cast)
                .map(row ->
                        (row.get("node_id") + " " + row.get("clientid") + " " + row.get("reason")).replace("\"", ""))
                .toList();
        String mounted = node.id() + " $tenant/globex/" + prefix;
        assertThat(rows)
                .contains(
                        mounted + "flood packet_flood",
                        mounted + "subscribe log_commands",
                        node.id() + " " + prefix + "password failed_authentication")
                .noneMatch(row -> row.contains("bystander"));
    }
}
