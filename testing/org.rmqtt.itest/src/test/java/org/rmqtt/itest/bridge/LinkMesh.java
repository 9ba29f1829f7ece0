package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;

/**
 * Three brokers, of which each dials the later ones through a proxy. Every dialing side asks for everything and offers everything, so only the grants
 * restrict what crosses: {@code mesh/#} on all links, {@code pair/#} on the first one, and {@code optional/#} towards the dialing side while an
 * edit allows it.
 */
final class LinkMesh implements AutoCloseable {

    static final int SITES = 3;

    private static final String ALL_TOPICS = "'mesh/#', 'pair/#', 'optional/#', 'private/#'";

    /** One link, with the settings that a test changes. */
    static final class Edge {
        final int dialer;
        final int hub;
        final String name;
        final LinkProxy proxy = new LinkProxy(Duration.ZERO);
        boolean isUp = true;
        boolean grantsOptional;
        int maxMessages = 10_000;
        private int port;

        private Edge(int dialer, int hub) {
            this.dialer = dialer;
            this.hub = hub;
            this.name = "l" + dialer + hub;
        }

        private String commonKeys() {
            return "linger = '2s'\nqueue.max_messages = " + maxMessages + "\n";
        }

        private String link() {
            return SiteLinks.link(name, port, ALL_TOPICS, ALL_TOPICS) + commonKeys();
        }

        private String grant() {
            String topics = hub == 1 ? "'mesh/#', 'pair/#'" : "'mesh/#'";
            return SiteLinks.grant(name, topics, grantsOptional ? topics + ", 'optional/#'" : topics) + commonKeys();
        }
    }

    final List<Edge> edges = List.of(new Edge(0, 1), new Edge(0, 2), new Edge(1, 2));
    private final List<Bridged> sites = new ArrayList<>();

    void start(Path directory) throws Exception {
        for (int site = 0; site < SITES; site++) {
            int port = BrokerProcess.freePort();
            Bridged broker = new Bridged(directory.resolve("site" + site));
            broker.builder()
                    .plugin("rmqtt-acl", SiteLinks.RULES)
                    .key("listener.tcp.external.addr", "'127.0.0.1:" + port + "'");
            sites.add(broker);
            for (Edge edge : edges) {
                if (edge.hub == site) {
                    edge.port = edge.proxy.open(port);
                }
            }
        }
        for (int site = SITES - 1; site >= 0; site--) {
            site(site).builder().plugin(PLUGIN, settings(site));
            site(site).start();
        }
    }

    Bridged site(int site) {
        return sites.get(site);
    }

    Edge between(int one, int other) {
        return edges.stream()
                .filter(edge -> edge.dialer == Math.min(one, other) && edge.hub == Math.max(one, other))
                .findFirst()
                .orElseThrow();
    }

    private String settings(int site) {
        StringBuilder toml = new StringBuilder();
        for (Edge edge : edges) {
            toml.append(edge.dialer == site ? edge.link() : edge.hub == site ? edge.grant() : "");
        }
        return toml.toString();
    }

    /** Writes the settings of a site's links, and waits until the plug-in has them. */
    void apply(int site) throws IOException {
        site(site).builder().plugin(PLUGIN, settings(site));
        site(site).process.secure(PLUGIN, settings(site));
    }

    void set(Edge edge, LinkProxy.Mode mode) {
        edge.isUp = mode == LinkProxy.Mode.OPEN;
        edge.proxy.mode(mode, 0);
    }

    /** The payloads that a site retains below a topic, by topic. */
    Map<String, String> retained(int site, String root) {
        Api.Answer answer =
                Bridged.await(site(site).api, "/retains?topic_filter=" + root + "/%23", found -> found.status() == 200);
        Map<String, String> values = new TreeMap<>();
        for (JsonElement item : answer.object().getAsJsonArray("items")) {
            JsonObject message = item.getAsJsonObject().getAsJsonObject("publish");
            byte[] payload = Base64.getDecoder().decode(message.get("payload").getAsString());
            values.put(message.get("topic").getAsString(), new String(payload, UTF_8));
        }
        return values;
    }

    @Override
    public void close() {
        sites.forEach(Bridged::close);
        edges.forEach(edge -> edge.proxy.close());
    }
}
