package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.google.gson.JsonElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.load.HeavyLoad;

/** Three nodes with the same bridges are one broker to the other side. */
@Tag("long")
@HeavyLoad
class BridgedClusterIT {

    @TempDir
    Path folder;

    static int runner(ClusterNodes nodes, int asked, String bridge) throws Exception {
        Function<Api.Answer, List<Integer>> connected =
                answer -> answer.object().getAsJsonArray("nodes").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .filter(node -> node.get("state").getAsString().equals("connected"))
                        .map(node -> node.get("node_id").getAsInt())
                        .toList();
        return connected
                .apply(Bridged.await(
                        new Api(nodes.node(asked)),
                        Bridged.path(bridge),
                        answer -> answer.status() == 200
                                && connected.apply(answer).size() == 1))
                .get(0);
    }

    @Test
    void oneNodeRunsABridgeAndAnotherGoesOn() throws Exception {
        try (Bridged far = new Bridged(folder.resolve("far")).start();
                ClusterNodes nodes = new ClusterNodes(folder, 3)) {
            String at = "server = '127.0.0.1:" + far.port() + "'";
            for (int node = 1; node <= 3; node++) {
                Path plugins = Files.createDirectories(folder.resolve("node" + node + "/config/plugins"));
                Files.writeString(
                        plugins.resolve("rmqtt-bridge-egress-mqtt.toml"),
                        bridge("one", at)
                                + entry("local.topic_filter = 'out/#'")
                                + entry("local.topic_filter = 'apart/#'")
                                + bridge("each", at + "; on_every_node = true")
                                + entry("local.topic_filter = 'each/#'"));
                Files.writeString(
                        plugins.resolve("rmqtt-bridge-ingress-mqtt.toml"),
                        bridge("one", at)
                                + entry("remote.topic = 'in/#'; remote.qos = 1")
                                + bridge("all", at)
                                + entry("remote.topic = '$share/g/shared/#'; remote.qos = 1"));
            }
            nodes.brokerKey(
                            "plugins.default_startups",
                            "['rmqtt-cluster-raft', 'rmqtt-http-api', 'rmqtt-bridge-egress-mqtt', 'rmqtt-bridge-ingress-mqtt']")
                    .brokerKey("listener.tcp.external.max_inflight", "256")
                    .detachingOnStop()
                    .startAll();
            for (String topic : List.of("out", "each", "apart")) {
                Numbers.collect(far.port(), topic);
            }
            eachMessageGoesOnce(nodes, far);
            theRunnerLeavesAndJoins(nodes, far);

            int first = runner(nodes, 1, "egress-mqtt/one");
            int other = first % 3 + 1;
            Numbers.publish(nodes.port(other), "out", 1, Numbers.texts(0, 2000), far.process::close);
            nodes.kill(first);
            far.start();
            Numbers.publish(nodes.port(other), "out", 1, Numbers.texts(2000, 3000), () -> {});
            assertThat(Numbers.repeats(Numbers.collected(far.port(), "out", 3000)))
                    .allMatch(number -> number < 2000);
            nodes.launch(first);
            nodes.awaitUp(first);

            int reader = runner(nodes, other, "ingress-mqtt/one");
            int stays = reader % 3 + 1;
            Numbers.collect(nodes.port(stays), "in");
            Bridged.await(
                    new Api(nodes.node(reader)),
                    "/subscriptions",
                    answer -> answer.text().contains("of-in"));
            Numbers.publish(far.port(), "in", 1, Numbers.texts(0, 3000), () -> nodes.kill(reader));
            assertThat(runner(nodes, stays, "ingress-mqtt/one")).isNotEqualTo(reader);
            assertThat(Numbers.repeats(Numbers.collected(nodes.port(stays), "in", 3000)))
                    .hasSizeLessThan(1000);
        }
    }

    private static void eachMessageGoesOnce(ClusterNodes nodes, Bridged far) throws Exception {
        Api api = new Api(nodes.node(1));
        for (int node = 1; node <= 3; node++) {
            Numbers.publish(nodes.port(node), "each", 1, Numbers.texts(100 * node - 100, 100 * node), () -> {});
        }
        Bridged.await(
                api, Bridged.path("egress-mqtt/each"), answer -> answer.text().split("\"sent\":100,").length == 4);
        assertThat(Numbers.collected(far.port(), "each", 300)).hasSize(300);
        Bridged.await(far.api, "/subscriptions", answer -> answer.text().split("all:ingress:").length == 4);
        Numbers.publish(far.port(), "shared", 1, Numbers.texts(0, 300), () -> {});
        assertThat(Bridged.await(
                                api,
                                Bridged.path("ingress-mqtt/all"),
                                answer -> answer.object().get("received").getAsInt() == 300)
                        .text())
                .doesNotContain("\"received\":0,");
    }

    /** With the other side away all the time, so that both parts have a queue when they meet. */
    private static void theRunnerLeavesAndJoins(ClusterNodes nodes, Bridged far) throws Exception {
        int runner = runner(nodes, 1, "egress-mqtt/one");
        Api api = new Api(nodes.node(runner));
        String raft = "/plugins/" + runner + "/rmqtt-cluster-raft/";
        far.process.terminate();
        Numbers.publish(
                nodes.port(runner), "apart", 1, Numbers.texts(0, 600), () -> api.call("PUT", raft + "unload", null));
        Bridged.await(
                api, Bridged.path("ingress-mqtt/all"), answer -> answer.text().contains("\"state\":\"standby\""));
        Bridged.await(api, "/health/ready", answer -> answer.status() == 503);
        Bridged.await(api, "/cluster", answer -> answer.text().contains("left_cluster"));
        Numbers.publish(nodes.port(runner % 3 + 1), "apart", 1, Numbers.texts(600, 1200), () -> {});
        nodes.mark(runner);
        Numbers.publish(
                nodes.port(runner), "apart", 1, Numbers.texts(1200, 1800), () -> api.call("PUT", raft + "load", null));
        nodes.awaitMember(runner);
        Bridged.await(api, "/health/ready", answer -> answer.status() == 200);
        far.start();
        assertThat(Numbers.collected(far.port(), "apart", 1800)).containsAll(Numbers.texts(0, 1800));
        Bridged.await(
                api, "/clients", answer -> !answer.text().contains("feed/" + runner + "/rmqtt-bridge-egress-mqtt/one"));
    }
}
