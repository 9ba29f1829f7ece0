package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import com.google.gson.JsonElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.load.HeavyLoad;

/** A single node and a cluster of three, 100 ms and 1 Mbit/s apart. Each dials the other for different topics. */
@Tag("soak")
@HeavyLoad
class LinkedClusterIT {

    private static final int STEP = 600;
    private static final int DELAY_MILLIS = 50;
    private static final List<String> LINKS = List.of("site", "cluster");

    @TempDir
    Path directory;

    private Bridged site;
    private ClusterNodes nodes;
    private int sent;

    @Test
    void nothingAcknowledgedIsLost() throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ofMillis(2 * DELAY_MILLIS), 125_000);
                Bridged single = new Bridged(directory.resolve("site"));
                ClusterNodes cluster = new ClusterNodes(directory, 3)) {
            site = single;
            nodes = cluster;
            start(proxy);

            for (int i = 0; i < 3; i++) {
                exchange(2, () -> {
                    proxy.mode(LinkProxy.Mode.CUT, DELAY_MILLIS);
                    proxy.mode(LinkProxy.Mode.OPEN, DELAY_MILLIS);
                });
            }
            drain(2);
            int onlyCuts = sent;

            exchange(2, () -> update(site.process));
            exchange(2, () -> {
                for (int node = 1; node <= 3; node++) {
                    update(nodes.node(node));
                }
            });
            drain(2);

            exchange(2, site.process::close);
            publishInCluster(2);
            site.start();
            publishAtSite();
            drain(2);

            // node 1 has the site's session, and may also be the one that dials
            exchange(2, () -> nodes.kill(1));
            exchange(2, () -> {});
            nodes.launch(1);
            nodes.awaitUp(1);
            drain(2);

            int dialer = dialer();
            int other = dialer % 3 + 1;
            exchange(other, () -> nodes.kill(dialer));
            exchange(other, () -> {});
            nodes.launch(dialer);
            nodes.awaitUp(dialer);
            drain(other);

            // the route stream and the feed follow a node out of the cluster and back
            nodes.mark(1);
            Api first = new Api(nodes.node(1));
            exchange(2, () -> first.call("PUT", "/plugins/1/rmqtt-cluster-raft/unload", null));
            exchange(2, () -> {});
            first.call("PUT", "/plugins/1/rmqtt-cluster-raft/load", null);
            nodes.awaitMember(1);
            Numbers.collect(nodes.port(3), "site/late");
            awaitRoute(site.api, "site", "site/late", true);
            drain(2);

            for (String link : LINKS) {
                assertThat(Numbers.repeats(Numbers.collected(nodes.port(2), link + "/up", sent)))
                        .allMatch(number -> number >= onlyCuts);
                assertThat(Numbers.repeats(Numbers.collected(site.port(), link + "/down", sent)))
                        .allMatch(number -> number >= onlyCuts);
            }
        }
    }

    @Test
    void retainedMessagesAgreeOnAllNodesAfterAFailover() throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged single = new Bridged(directory.resolve("site"));
                ClusterNodes cluster = new ClusterNodes(directory, 3)) {
            site = single;
            nodes = cluster;
            start(proxy);
            Api third = new Api(nodes.node(3));
            try (Peer office = Peer.of(5, "office").connect(nodes.port(2));
                    Peer machine = Peer.of(5, "machine").connect(site.port())) {
                for (String link : LINKS) {
                    office.retain(link + "/state/a", 1, "1");
                    office.retain(link + "/state/b", 1, "1");
                    machine.retain(link + "/state/c", 1, "1");
                    machine.retain(link + "/state/d", 1, "1");
                }
            }
            Numbers.collect(nodes.port(2), "+/state/+");
            Numbers.collect(site.port(), "+/state/+");
            awaitRetained(third, "abcd");

            proxy.mode(LinkProxy.Mode.CUT, 0);
            for (String link : LINKS) {
                third.call("DELETE", "/retains?topic=" + link + "/state/a", null);
                third.call("DELETE", "/retains?topic=" + link + "/state/c", null);
            }
            nodes.kill(1);
            nodes.launch(1);
            nodes.awaitUp(1);
            proxy.mode(LinkProxy.Mode.OPEN, 0);
            awaitRetained(third, "bd");
        }
    }

    /** Waits until both sides retain these topics of both links, which have one letter each. */
    private void awaitRetained(Api node, String letters) {
        for (Api api : List.of(site.api, node)) {
            Bridged.await(
                    api,
                    "/retains?topic_filter=%2B/state/%2B",
                    answer -> "abcd"
                            .chars()
                            .allMatch(letter -> LINKS.stream()
                                    .allMatch(link -> answer.text().contains(link + "/state/" + (char) letter)
                                            == (letters.indexOf(letter) >= 0))));
        }
    }

    private void start(LinkProxy proxy) throws Exception {
        int sitePort = BrokerProcess.freePort();
        String ofCluster = link("cluster", proxy.open(sitePort), "'cluster/#'", "'cluster/#'")
                + grant("site", "'site/#'", "'site/#'");
        for (int node = 1; node <= 3; node++) {
            Path plugins = Files.createDirectories(directory.resolve("node" + node + "/config/plugins"));
            Files.writeString(plugins.resolve("rmqtt-acl.toml"), SiteLinks.RULES);
            Files.writeString(plugins.resolve(PLUGIN + ".toml"), ofCluster);
        }
        nodes.brokerKey(
                        "plugins.default_startups",
                        "['rmqtt-cluster-raft', 'rmqtt-http-api', 'rmqtt-link', 'rmqtt-retainer']")
                .brokerKey("listener.tcp.external.max_inflight", "256")
                .detachingOnStop()
                .brokerKey("listener.tcp.external.max_mqueue_len", "100000")
                .startAll();
        site.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .key("listener.tcp.external.addr", "'127.0.0.1:" + sitePort + "'")
                .plugin(
                        PLUGIN,
                        link("site", proxy.open(nodes.port(1)), "'site/#'", "'site/#'")
                                + grant("cluster", "'cluster/#'", "'cluster/#'"));
        site.start();
        for (String link : LINKS) {
            Numbers.collect(nodes.port(2), link + "/up");
            Numbers.collect(site.port(), link + "/down");
            awaitRoute(site.api, link, link + "/up", true);
            for (int node = 1; node <= 3; node++) {
                awaitRoute(new Api(nodes.node(node)), link, link + "/down", true);
            }
        }
    }

    /** The disturbance comes while the line is still busy with the messages. */
    private void exchange(int node, Numbers.Step disturbance) throws Exception {
        publishInCluster(node);
        publishAtSite();
        disturbance.run();
    }

    private void publishInCluster(int node) throws Exception {
        for (String link : LINKS) {
            Numbers.publish(nodes.port(node), link + "/down", 2, Numbers.texts(sent, sent + STEP), () -> {});
        }
    }

    private void publishAtSite() throws Exception {
        for (String link : LINKS) {
            Numbers.publish(site.port(), link + "/up", 2, Numbers.texts(sent, sent + STEP), () -> {});
        }
        sent += STEP;
    }

    private void drain(int node) {
        for (String link : LINKS) {
            for (Api api : List.of(site.api, new Api(nodes.node(node)))) {
                await(
                        api,
                        link,
                        row -> row.get("state").getAsString().equals("connected")
                                && row.get("queue_messages").getAsLong() == 0);
            }
        }
    }

    private int dialer() {
        return await(new Api(nodes.node(2)), "cluster", "state", "connected").getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("state").getAsString().equals("connected"))
                .findFirst()
                .orElseThrow()
                .get("node_id")
                .getAsInt();
    }

    private static void update(BrokerProcess broker) throws Exception {
        int mark = broker.mark();
        broker.command(
                "update org.rmqtt.link "
                        + BrokerProcess.bundle("org.rmqtt.link").toUri(),
                "shell",
                "--data-dir",
                "data");
        broker.awaitLine(mark, line -> line.contains("Applied the settings of rmqtt-link"));
    }
}
