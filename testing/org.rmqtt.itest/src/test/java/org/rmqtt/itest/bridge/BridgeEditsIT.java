package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;

/** An edit of a link, a grant or a bridge is in effect on all nodes when the API responds. The other side is offline. */
@Tag("soak")
class BridgeEditsIT {
    private static final String BRIDGES = "rmqtt-bridge-egress-mqtt";
    private static final int NODES = 3;

    private final List<Api> apis = new ArrayList<>();
    private final List<Peer> publishers = new ArrayList<>();

    @Test
    void editsAreInEffectWhenTheApiResponds(@TempDir Path directory) throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged site = new Bridged(directory.resolve("site"));
                ClusterNodes nodes = new ClusterNodes(directory, NODES)) {
            start(directory, proxy, site, nodes);
            Numbers.collect(site.port(), "dialed");
            Numbers.collect(site.port(), "granted");
            for (Api api : apis) {
                awaitRoute(api, "dialed", "dialed/x", true);
                awaitRoute(api, "granted", "granted/x", true);
            }
            proxy.mode(LinkProxy.Mode.CUT, 0);
            await(apis.get(0), "dialed", "state", "down");
            await(apis.get(0), "granted", "state", "down");

            try (Peer first = Peer.of(5, "first").connect(nodes.port(1));
                    Peer second = Peer.of(5, "second").connect(nodes.port(2));
                    Peer third = Peer.of(5, "third").connect(nodes.port(NODES))) {
                publishers.addAll(List.of(first, second, third));
                for (String link : List.of("dialed", "granted")) {
                    String path = "/bridges/" + PLUGIN + "/" + link;
                    editAndPublish(path, link, "{\"out\": [\"%s\"]}");
                    purgeAndDeleteDisabled(path);
                }
                String bridge = "/bridges/" + BRIDGES + "/bridge";
                editAndPublish(bridge, "bridge", "{\"entries.0.local.topic_filter\": \"%s\"}");
                call(1, "PUT", bridge, "{\"enable\": true}");
                assertThat(call(2, "DELETE", bridge + "/queue", null)
                                .get("dropped")
                                .getAsInt())
                        .isEqualTo(2 * NODES);
            }
        }
    }

    private void start(Path directory, LinkProxy proxy, Bridged site, ClusterNodes nodes) throws Exception {
        int sitePort = BrokerProcess.freePort();
        int toSite = proxy.open(sitePort);
        for (int node = 1; node <= NODES; node++) {
            Path plugins = Files.createDirectories(directory.resolve("node" + node + "/config/plugins"));
            Files.writeString(plugins.resolve("rmqtt-acl.toml"), SiteLinks.RULES);
            Files.writeString(
                    plugins.resolve(PLUGIN + ".toml"),
                    link("dialed", toSite, "", "'dialed/#'") + grant("granted", "", "'granted/#'"));
            Files.writeString(
                    plugins.resolve(BRIDGES + ".toml"),
                    Bridged.bridge("bridge", "server = '127.0.0.1:" + toSite + "'")
                            + Bridged.entry("local.topic_filter = 'bridge/#'; remote.topic = 'copy'"));
        }
        nodes.brokerKey(
                        "plugins.default_startups",
                        "['rmqtt-cluster-raft', 'rmqtt-http-api', '" + PLUGIN + "', '" + BRIDGES + "']")
                .startAll();
        site.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .key("listener.tcp.external.addr", "'127.0.0.1:" + sitePort + "'")
                .plugin(
                        PLUGIN,
                        link("granted", proxy.open(nodes.port(1)), "'granted/#'", "")
                                + grant("dialed", "'dialed/#'", ""));
        site.start();
        for (int node = 1; node <= NODES; node++) {
            apis.add(new Api(nodes.node(node)));
        }
    }

    /** Leaves it disabled, with two messages of each node in its queue. */
    private void editAndPublish(String path, String root, String topics) throws Exception {
        call(1, "PUT", path, topics.formatted(root + "/narrow"));
        publish(root + "/x", "outside");
        call(2, "PUT", path, topics.formatted(root + "/#"));
        publish(root + "/x", "widened");
        call(NODES, "PUT", path, "{\"enable\": false}");
        publish(root + "/x", "disabled");
        call(1, "PUT", path, "{\"enable\": true}");
        publish(root + "/x", "enabled");
        call(2, "PUT", path, "{\"enable\": false}");
        publish(root + "/x", "disabled");
        assertThat(call(NODES, "GET", path + "/queue", null).getAsJsonArray("items"))
                .as(path)
                .hasSize(2 * NODES);
    }

    private void purgeAndDeleteDisabled(String path) throws Exception {
        JsonObject row = call(1, "GET", path, null);
        assertThat(row.get("state").getAsString()).isEqualTo("disabled");
        assertThat(row.get("queue_messages").getAsInt()).isEqualTo(2 * NODES);
        assertThat(call(2, "DELETE", path + "/queue", null).get("dropped").getAsInt())
                .isEqualTo(2 * NODES);
        assertThat(call(1, "GET", path, null).get("queue_messages").getAsInt()).isZero();
        call(NODES, "DELETE", path, null);
        assertThat(apis.get(0).get(path).status()).isEqualTo(404);
    }

    private void publish(String topic, String payload) throws Exception {
        for (Peer publisher : publishers) {
            publisher.publish(topic, 1, payload);
        }
    }

    private JsonObject call(int node, String method, String path, String body) throws Exception {
        Api.Answer answer = apis.get(node - 1).call(method, path, body);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).as(method + " " + path + " " + body).doesNotContain("\"error\"");
        return answer.object();
    }
}
