package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Requests and loops between a hub and a site. Each test has its own link. */
@Execution(ExecutionMode.SAME_THREAD)
@Tag("long")
class LinkInterestIT {

    private static final String PREFIX = "plants/7/";
    private static final List<String> LINKS = List.of("rules", "egress", "both", "rpc");

    private static Bridged hub;
    private static Bridged site;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        StringBuilder grants = new StringBuilder();
        LINKS.forEach(name -> grants.append(grant(name, topics(name), topics(name))));
        hub = new Bridged(directory.resolve("hub"), "egress-mqtt");
        hub.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .plugin(PLUGIN, grants + "prefix = '" + PREFIX + "'\n")
                .plugin("rmqtt-republish", rule("rules/a", "rules/b"));
        hub.start();
        StringBuilder links = new StringBuilder();
        LINKS.forEach(name -> links.append(link(name, hub.port(), topics(name), topics(name))));
        site = new Bridged(directory.resolve("site"));
        site.builder()
                .plugin(PLUGIN, links.toString())
                .plugin("rmqtt-republish", rule("rules/b", "rules/c") + rule("rules/c", "rules/a"));
        site.start();
    }

    private static String topics(String link) {
        return "'" + link + "/#'";
    }

    private static String rule(String from, String to) {
        return bridge(from.replace('/', '-'), "")
                + entry("local.topic_filter = '" + from + "'; remote.topic = '" + to + "'");
    }

    @AfterAll
    static void stop() {
        site.close();
        hub.close();
    }

    private static Peer connect(Bridged broker, String clientId) throws Exception {
        return Peer.of(5, clientId).connect(broker.port());
    }

    @Test
    void aRequestWithANewResponseTopicIsAnswered() throws Exception {
        askFrom(hub, PREFIX + "rpc/down/", site, "rpc/down/");
        askFrom(site, "rpc/up/", hub, PREFIX + "rpc/up/");
    }

    private static void askFrom(Bridged near, String nearRoot, Bridged far, String farRoot) throws Exception {
        try (Peer asker = connect(near, "asker");
                Peer responder = connect(far, "responder")) {
            responder.subscribe(farRoot + "ask", 2);
            awaitRoute(near.api, "rpc", nearRoot + "ask", true);
            for (int i = 0; i < 12; i++) {
                asker.subscribe(nearRoot + i, 2);
                asker.publish(
                        nearRoot + "ask", i % 3, "request", Props.none().text(Props.RESPONSE_TOPIC, nearRoot + i));
                assertThat(responder.take().props().ids()).containsExactly(Props.RESPONSE_TOPIC);
                responder.publish(farRoot + i, i % 3, "response");
                assertThat(asker.take().topic()).isEqualTo(nearRoot + i);
            }
        }
    }

    @Test
    void derivedMessagesCrossUntilOneComesBack() throws Exception {
        try (Peer client = connect(hub, "rules")) {
            client.subscribe("rules/c", 1);
            awaitRoute(hub.api, "rules", "rules/b", true);
            client.publish("rules/a", 1, "once");
            assertThat(client.take().topic()).isEqualTo("rules/c");
            await(site.api, "rules", "looped", 1);
        }
    }

    @Test
    void mqtt3BridgesBesideALinkStopTheirLoops() throws Exception {
        String server = "server = '127.0.0.1:" + site.port() + "'";
        hub.set(
                "egress-mqtt",
                bridge("one-way", server)
                        + entry("local.topic_filter = 'egress/#'; remote.topic = '${local.topic}'")
                        + bridge("two-way", server + "; topics = ['both/# both 1']"));
        hub.await("egress-mqtt/two-way", "state", "connected");
        awaitRoute(site.api, "egress", "egress/x", true);
        awaitRoute(hub.api, "both", "both/x", true);
        try (Peer sensor = connect(site, "sensor");
                Peer panel = connect(hub, "panel")) {
            sensor.publish("egress/x", 1, "open");
            panel.publish("both/x", 1, "open");
        }
        awaitLoopAlarm(site, "egress");
        awaitLoopAlarm(hub, "two-way");
    }

    private static void awaitLoopAlarm(Bridged broker, String bridge) {
        Bridged.await(broker.api, "/alarms", answer -> answer.text().contains(bridge + " has stopped a loop"));
    }
}
