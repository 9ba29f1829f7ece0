package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** A single node with data that is three days old becomes a cluster of three, of which only the last node stays. */
final class GrowthStep {
    private static final String TENANT = "globex";
    private static final String BANNED = "banned@" + TENANT;
    private static final String PASSWORDS = "/var/lib/rmqtt/passwd";
    private static final String SLEEPER = Ballast.PREFIX + "-old";
    private static final List<String> PAYLOADS =
            IntStream.range(0, 20).mapToObj(Integer::toString).toList();

    /** The dynamic linker expands {@code $LIB}. */
    private static final Map<String, String> THREE_DAYS_AGO = Map.of(
            "LD_PRELOAD",
            "/usr/$LIB/faketime/libfaketimeMT.so.1",
            "FAKETIME",
            "-3d",
            "FAKETIME_DONT_FAKE_MONOTONIC",
            "1",
            "FAKETIME_FORCE_MONOTONIC_FIX",
            "0",
            "NO_FAKE_STAT",
            "1");

    private GrowthStep() {}

    static void run(Stage stage) throws Exception {
        Site site = stage.site();
        Node first = site.nodes.get(0);
        first.edit(
                "rmqtt",
                Map.of(
                        "listener.tls.external.session_expiry_interval",
                        "'7d'",
                        "listener.tls.external.delayed_publish",
                        "true"));
        first.stop();
        site.start(first, THREE_DAYS_AGO);
        Site.awaitReplicated(first);
        assertThat(Files.readString(first.log())).as("libfaketime is installed").doesNotContain("cannot be preloaded");
        stage.fleet().checkDelivery();
        storeOldData(first);
        String token = storeAccess(stage, first);
        expectDelayed(first);
        first.call("PUT", "/bridges/" + Production.BRIDGE + "/plant/pause", null);
        stage.fleet().awaitBacklog();

        first.stop();
        stage.fleet().balanceOver(first::equals);
        Node second = site.provision(BrokerProcess.root());
        Node last = site.provision(BrokerProcess.root());
        for (Node node : List.of(second, last)) {
            // step 2 of the guide
            node.write(PASSWORDS, Files.readString(first.path(PASSWORDS)));
        }
        for (Node node : site.nodes) {
            site.enableCluster(node);
            site.start(node);
        }
        site.nodes.forEach(Site::awaitReplicated);
        // step 7 of the guide
        stage.fleet().balanceOver(node -> true);

        remove(stage, first, last);
        stage.fleet().checkDelivery();
        remove(stage, second, last);
        NodeSteps.restart(stage, last);
        expectOldData(last);
        expectAccess(last, token);
    }

    /** Adds a user, whom the model checks, a ban and a token. Returns the token's secret. */
    private static String storeAccess(Stage stage, Node node) throws Exception {
        String user = "veteran@" + TENANT;
        node.call("PUT", "/users", Map.of("username", user, "password", Production.PASSWORD));
        stage.model().users.put(user, true);
        node.call("PUT", "/users", Map.of("username", BANNED, "password", Production.PASSWORD));
        node.call("POST", "/bans", Map.of("kind", "username", "value", BANNED, "duration", "7d"));
        return node.call("POST", "/tokens", Map.of("name", "old", "scope", "read", "duration", "7d"))
                .object()
                .get("token")
                .getAsString();
    }

    private static void expectAccess(Node node, String token) throws Exception {
        assertThat(node.tryLogin("checker", BANNED, Production.PASSWORD))
                .as("the banned user")
                .isNotZero();
        node.call("DELETE", "/bans?kind=username&value=" + BANNED, null);
        assertThat(node.tryLogin("checker", BANNED, Production.PASSWORD))
                .as("the same without the ban")
                .isZero();
        assertThat(node.api(token).get("/clients").status())
                .as("a request with the old token")
                .isEqualTo(200);
        node.call("DELETE", "/tokens?name=old", null);
    }

    private static void storeOldData(Node node) throws IOException {
        try (Peer sleeper = node.login(Peer.of(4, SLEEPER).resume(), TENANT)) {
            sleeper.subscribe("old/#", 1);
        }
        try (Peer client = node.login(Peer.of(5, "checker"), TENANT)) {
            for (String payload : PAYLOADS) {
                assertThat(client.retain("old/" + payload, 1, payload)).isZero();
                assertThat(client.publish("strict/a", 1, payload)).isZero();
                assertThat(client.publish("$delayed/" + Duration.ofDays(4).toSeconds() + "/later", 1, payload))
                        .isZero();
            }
        }
    }

    private static void remove(Stage stage, Node node, Node other) throws Exception {
        stage.bystander().during(node, () -> {
            other.call("PUT", "/nodes/" + node.id() + "/drain", null);
            assertThat(node.awaitExit()).as("exit code after a drain").isZero();
            stage.site().nodes.remove(node);
            NodeSteps.removeFromLists(stage, node, other);
            Site.awaitReplicated(other);
        });
    }

    private static void expectOldData(Node node) throws Exception {
        try (Peer sleeper = node.login(Peer.of(4, SLEEPER).resume(), TENANT)) {
            assertThat(take(sleeper)).as("queued messages").isEqualTo(PAYLOADS);
        }
        for (String filter : List.of("old/#", "$queue/strict")) {
            try (Peer client = node.login(Peer.of(4, "checker"), TENANT)) {
                client.subscribe(filter, 1);
                assertThat(take(client)).as(filter).containsExactlyInAnyOrderElementsOf(PAYLOADS);
            }
        }
        Model.eventually("the delayed messages", () -> expectDelayed(node));
    }

    private static void expectDelayed(Node node) throws Exception {
        assertThat(node.call("GET", "/delayed?topic_filter=$tenant/" + TENANT + "/later", null)
                        .object()
                        .getAsJsonArray("items"))
                .hasSameSizeAs(PAYLOADS);
    }

    private static List<String> take(Peer client) throws IOException {
        List<String> received = new ArrayList<>();
        while (received.size() < PAYLOADS.size()) {
            received.add(client.take().text());
        }
        return received;
    }
}
