package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** What the deployment should look like, and its comparison with what clients and the API see. */
final class Model {
    /** A key of a plug-in. */
    record Key(String plugin, String name) {}

    /** Felix HTTP's timer may update a service while Jetty restarts for a new certificate. Only Felix' log listener fails. */
    private static final String FELIX_RACE =
            "FrameworkEvent ERROR: Cannot invoke \"org.osgi.framework.Bundle.getSymbolicName()\"";

    /** The values that all nodes have. */
    final Map<Key, String> settings = new HashMap<>();
    /** Whether each user that was ever added still exists. */
    final Map<String, Boolean> users = new TreeMap<>();
    /** The current generated secret of each device. */
    final Map<String, String> secrets = new TreeMap<>();
    /** Whether each plug-in that was ever started at run time still runs. */
    final Map<String, Boolean> plugins = new TreeMap<>();

    /** Parts of the ERROR lines that are no violation. */
    final Set<String> expectedErrors = new TreeSet<>(Set.of(FELIX_RACE));

    private final Site site;
    private final Fleet fleet;
    private int retained;

    Model(Site site, Fleet fleet) {
        this.site = site;
        this.fleet = fleet;
    }

    /** For what may lag behind a step. */
    static void eventually(String what, ThrowingRunnable assertion) {
        Await.await(what).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(assertion);
    }

    static long metric(JsonObject view, String name) {
        return view.get("figures") instanceof JsonObject metrics && metrics.has(name)
                ? metrics.get(name).getAsLong()
                : -1;
    }

    void check(Node asked) throws Exception {
        site.nodes.forEach(Site::awaitReplicated);
        if (site.deployment.isCluster()) {
            eventually("the membership", () -> checkMembers(asked));
        }
        for (Node node : site.nodes) {
            eventually("the settings of " + node.name, () -> checkSettings(node));
            eventually("the users of " + node.name, () -> checkUsers(node));
            checkAccess(node);
        }
        awaitBridges(asked);
        // before the offline sessions resume, which would refresh what the API knows of them
        eventually("the lists of the API", () -> new ApiLists(site, fleet, asked).check(retained));
        fleet.checkDelivery();
        eventually("the work queues", () -> checkQueues(asked));
        checkRetained(asked);
        eventually(
                "the alarms",
                () -> assertThat(asked.call("GET", "/alarms", null).object().getAsJsonArray("now"))
                        .isEmpty());
        checkProxy();
        if (asked.isUpToDate()) {
            asked.exec("bash /opt/rmqtt/deploy/healthcheck");
            checkLogs();
        }
    }

    /** Each enabled bridge is connected on exactly one node. */
    void awaitBridges(Node asked) {
        int enabled = Boolean.parseBoolean(settings.get(SettingSteps.SECOND_BRIDGE)) ? 2 : 1;
        eventually(
                "the bridges",
                () -> assertThat(asked.rows("/bridges").stream()
                                .flatMap(bridge -> bridge.getAsJsonArray("nodes").asList().stream())
                                .filter(node -> node.toString().contains("\"state\":\"connected\"")))
                        .hasSize(enabled));
    }

    /** Every node has both queues, exactly one dispatches each, and another tenant cannot consume from them. */
    private void checkQueues(Node asked) throws Exception {
        List<JsonObject> queues = asked.rows("/queues");
        assertThat(queues)
                .extracting(queue -> queue.get("name").getAsString() + " " + queue.get("consumers") + " "
                        + queue.get("dead_letters"))
                .as("name, consumers and dead letters")
                .containsExactly("jobs " + fleet.consumers.size() + " 0", "outage 0 0", "strict 0 0");
        for (JsonObject queue : queues) {
            assertThat(queue.getAsJsonArray("nodes").asList())
                    .hasSameSizeAs(site.nodes)
                    .filteredOn(node ->
                            !node.getAsJsonObject().get("dispatching_node").isJsonNull())
                    .hasSize(1);
        }
        try (Peer stranger = asked.login(Peer.of(4, "checker"), "globex")) {
            assertThat(stranger.subscribe("$queue/jobs", 1))
                    .as("SUBACK for another tenant's queue")
                    .isEqualTo(0x80);
        }
    }

    private void checkMembers(Node asked) throws Exception {
        assertThat(asked.rows("/cluster")).hasSameSizeAs(site.nodes).allSatisfy(view -> {
            assertThat(metric(view, "members")).as("Raft members").isEqualTo(site.nodes.size());
            assertThat(view.getAsJsonArray("nodes")).as("nodes that are up").hasSameSizeAs(site.nodes);
            assertThat(metric(view, "restart_pending")).isNotPositive();
        });
    }

    private void checkSettings(Node node) throws Exception {
        Map<Key, String> expected = new HashMap<>(settings);
        node.raftKeys.forEach((name, value) -> expected.put(new Key(Production.RAFT, name), value));
        for (Map.Entry<Key, String> setting : expected.entrySet()) {
            Key key = setting.getKey();
            assertThat(node.call("GET", "/plugins/" + node.id() + "/" + key.plugin + "/config", null)
                            .object()
                            .get(key.name))
                    .as(key.name)
                    .isNotNull()
                    .extracting(JsonElement::getAsString)
                    .isEqualTo(setting.getValue());
        }
        for (Map.Entry<String, Boolean> plugin : plugins.entrySet()) {
            assertThat(node.call("GET", "/plugins/" + node.id() + "/" + plugin.getKey(), null)
                            .object()
                            .get("active")
                            .getAsBoolean())
                    .as(plugin.getKey() + " runs")
                    .isEqualTo(plugin.getValue());
        }
        List<JsonObject> rows = node.rows("/nodes/" + node.id() + "/config");
        assertThat(rows.toString()).doesNotContain(Production.MARKER);
        assertThat(rows.stream()
                        .collect(Collectors.toMap(
                                row -> new Key(
                                        row.get("plugin").getAsString(),
                                        row.get("key").getAsString()),
                                row -> row.get("value").getAsString().replace("\"", ""))))
                .containsAllEntriesOf(expected);
    }

    private void checkUsers(Node node) throws Exception {
        for (Map.Entry<String, String> device : secrets.entrySet()) {
            assertThat(node.tryLogin("checker", device.getKey(), device.getValue()))
                    .as("the generated secret of " + device.getKey())
                    .isZero();
        }
        String listed = node.call("GET", "/users", null).text();
        for (Map.Entry<String, Boolean> user : users.entrySet()) {
            assertThat(listed.contains(user.getKey()))
                    .as(user.getKey() + " is listed")
                    .isEqualTo(user.getValue());
            assertThat(node.tryLogin("checker", user.getKey(), Production.PASSWORD) == 0)
                    .as(user.getKey() + " is admitted")
                    .isEqualTo(user.getValue());
        }
    }

    private static void checkAccess(Node node) throws Exception {
        assertThat(node.tryLogin("checker", Production.user("acme"), "wrong"))
                .as("a wrong password")
                .isIn(4, 5);
        assertThat(node.tryLogin("checker", null, null))
                .as("an anonymous client")
                .isIn(4, 5);
        assertThat(new Api(Node.HTTPS, "https://" + node.address() + ":6060")
                        .get("/clients")
                        .status())
                .as("a request without a token")
                .isEqualTo(401);
        try (Peer client = node.login(Peer.of(4, "checker"), "acme")) {
            for (String topic : List.of("open/a", "vault/a")) {
                boolean isGranted = client.subscribe(topic, 1) == 1;
                Api.Answer predicted = node.call(
                        "POST",
                        "/acl/check",
                        Map.of("clientid", "$tenant/acme/checker", "action", "subscribe", "topic", topic));
                assertThat(isGranted)
                        .as(topic)
                        .isEqualTo(topic.startsWith("open"))
                        .isEqualTo(predicted.object().get("allowed").getAsBoolean());
            }
        }
    }

    /** Every node has the value from before the step. */
    private void checkRetained(Node next) throws IOException {
        for (String tenant : Production.TENANTS) {
            for (Node node : retained == 0 ? List.<Node>of() : site.nodes) {
                try (Peer client = node.login(Peer.of(4, "checker"), tenant)) {
                    client.subscribe("state", 0);
                    assertThat(client.take().text())
                            .as("retained on " + node.name)
                            .isEqualTo(tenant + retained);
                }
            }
            try (Peer client = next.login(Peer.of(4, "checker"), tenant)) {
                client.retain("state", 1, tenant + (retained + 1));
            }
        }
        retained++;
    }

    private void checkProxy() {
        if (site.deployment == Deployment.COMPOSE) {
            eventually("a client connects through HAProxy", () -> {
                try (Peer client = Peer.of(4, "proxied")
                        .credentials(Production.user("acme"), Production.PASSWORD)
                        .dial(new Socket(site.containers.address(Site.PROXY), 1883))) {
                    client.raw().expectConnAck(0);
                }
            });
        }
    }

    private void checkLogs() throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(site.directory, "rmqtt-*.log")) {
            for (Path log : logs) {
                assertThat(Files.readAllLines(log).stream()
                                .filter(line -> (line.contains(" ERROR ")
                                                && expectedErrors.stream().noneMatch(line::contains))
                                        || line.contains(Production.MARKER)))
                        .as("errors and credentials in " + log)
                        .isEmpty();
            }
        }
    }
}
