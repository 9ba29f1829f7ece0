package org.rmqtt.itest.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.load.HeavyLoad;

/** The nodes of {@code compose.yaml} with their environment, behind HAProxy with the shipped configuration. */
@Tag("soak")
@HeavyLoad
class ComposeIT {
    private static final String SECRET = "5f0c9a7e41d2b8366e9d";
    private static final String READY = "/api/v1/health/replicated";
    private static final int PROXY = 100;
    private static final int STRANGER = 250;
    private static final int CLIENTS = 12;
    private static final String USER = "pump";

    private final Map<Integer, Process> nodes = new HashMap<>();
    private final Map<String, Mqtt5BlockingClient> clients = new HashMap<>();
    private final Map<String, String> disconnects = new ConcurrentHashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Containers containers;

    /** The options of Mosquitto's clients, which end with the password. */
    private String login;

    @BeforeEach
    void open() throws Exception {
        containers = new Containers(directory);
        containers.open();
    }

    @AfterEach
    void close() throws IOException {
        containers.close();
    }

    private void start(int node) throws Exception {
        Map<String, String> environment =
                Containers.composeEnvironment(Map.of("CLUSTER_SECRET", SECRET, "API_TOKEN", SECRET));
        environment.put("RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_DISCOVERY_REMOVE_AFTER", "16s");
        nodes.put(
                node,
                containers.runImage(node, "node" + node, environment, List.of("sh", "/opt/rmqtt/deploy/entrypoint")));
    }

    @Test
    void identicalNodesFormAClusterThatGrowsRebalancesAndShrinks() throws Exception {
        // the answer lacks two nodes, and has a stale address
        containers.resolve("rmqtt", 1, 99);
        start(1);
        start(2);
        containers.awaitLog("node1", "found 2 of 3 expected nodes");
        start(3);
        awaitCluster(1, 2, 3);

        containers.resolve("rmqtt", 1, 2, 3);
        containers.run(
                PROXY,
                "haproxy",
                Map.of(),
                List.of(
                        "haproxy",
                        "-db",
                        "-f",
                        BrokerProcess.root().resolve("run/haproxy.cfg").toString()));
        containers.awaitProbe(PROXY, READY);
        containers.awaitLog("haproxy", "mqtt/node. .* is UP");
        AccessProbe stranger = containers.probe(STRANGER, PROXY);
        stranger.assertAnonymousClientsAreRefused();
        stranger.assertHttpGivesNothing();
        containers.localProbe(PROXY).assertAnonymousClientsAreRefused();
        assertThat(containers.probe(STRANGER, 1).connectOverWebSocket("")).isEqualTo("refused");
        login = containers.addUser(1, "node1", USER);
        for (int i = 0; i < CLIENTS; i++) {
            connect("client" + i);
        }
        containers.mosquitto(PROXY, "sub " + login + " -c -i offline -q 1 -t t -E");
        containers.mosquitto(PROXY, "pub " + login + " -q 1 -t t -m queued");

        start(4);
        awaitCluster(1, 2, 3, 4);
        containers.resolve("rmqtt", 1, 2, 3, 4);
        rebalanceTo(4);

        containers.setIsolated(2, true);
        awaitCluster(1, 3, 4);
        containers.setIsolated(2, false);
        awaitCluster(1, 2, 3, 4);

        assertThat(containers
                        .api(2, SECRET)
                        .call("PUT", "/nodes/" + id(1) + "/drain", null)
                        .status())
                .isEqualTo(200);
        until("the drained node has exited", () -> !nodes.get(1).isAlive());
        awaitCluster(2, 3, 4);
        assertThat(containers.mosquitto(PROXY, "sub " + login + " -c -i offline -q 1 -t t -C 1"))
                .isEqualTo("queued\n");
        assertThat(containers
                        .api(2, SECRET)
                        .call("PUT", "/cluster/nodes/9", "{\"grpc_addr\":\"node9:1\",\"raft_addr\":\"node9:2\"}")
                        .text())
                .contains("uses discovery");
    }

    private void rebalanceTo(int node) throws Exception {
        containers.awaitLog("haproxy", "mqtt/node. changed its IP .* to " + containers.address(node));
        Api api = containers.api(1, SECRET);
        Api.Answer started = api.call(
                "PUT",
                "/cluster/rebalance",
                "{\"node_id\":" + id(node) + ",\"percent\":50,\"rate\":3,\"server_reference\":\"new:1883\"}");
        assertThat(started.status()).as(started.text()).isEqualTo(200);
        int planned = started.object().getAsJsonArray("nodes").asList().stream()
                .mapToInt(row -> row.getAsJsonObject().get("planned").getAsInt())
                .sum();
        // each node rounds its share
        assertThat(planned).isBetween(CLIENTS / 2, CLIENTS / 2 + 1);
        api.await("/cluster/rebalance", progress -> !progress.text().contains("true"));
        until("the clients are told", disconnects::size, count -> count == planned);
        assertThat(disconnects.values()).containsOnly("USE_ANOTHER_SERVER new:1883");

        for (String id : List.copyOf(disconnects.keySet())) {
            assertThat(connect(id)).as("Session Present").isTrue();
        }
        assertThat(api.get("/clients").text()).contains("\"node_id\":" + id(node));
    }

    private boolean connect(String id) {
        clients.put(
                id,
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost(containers.address(PROXY))
                        .addDisconnectedListener(context -> {
                            if (context.getCause() instanceof Mqtt5DisconnectException told) {
                                disconnects.put(
                                        id,
                                        told.getMqttMessage().getReasonCode() + " "
                                                + told.getMqttMessage()
                                                        .getServerReference()
                                                        .orElse(null));
                            }
                        })
                        .buildBlocking());
        return clients.get(id)
                .connectWith()
                .simpleAuth()
                .username(USER)
                .password(login.replaceFirst(".* ", "").getBytes(UTF_8))
                .applySimpleAuth()
                .cleanStart(false)
                .sessionExpiryInterval(3600)
                .send()
                .isSessionPresent();
    }

    private String id(int node) throws IOException {
        return Files.readString(directory.resolve("node" + node + "/var/lib/rmqtt/data/node-id"))
                .strip();
    }

    /** Exactly these nodes are members and up, and three of them vote. */
    private void awaitCluster(int... members) {
        containers.awaitProbe(members[0], READY);
        containers.api(members[0], SECRET).await("/cluster", answer -> {
            List<JsonObject> views = answer.json().getAsJsonArray().asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .toList();
            return views.size() == members.length
                    && views.stream()
                            .allMatch(view -> metric(view, "members") == members.length
                                    && view.getAsJsonArray("nodes").size() == members.length)
                    && views.stream().mapToLong(view -> metric(view, "voting")).sum() == 3;
        });
        IntStream.of(members).forEach(node -> containers.awaitProbe(node, READY));
    }

    private static long metric(JsonObject view, String name) {
        return view.has("figures") && view.getAsJsonObject("figures").has(name)
                ? view.getAsJsonObject("figures").get(name).getAsLong()
                : 0;
    }
}
