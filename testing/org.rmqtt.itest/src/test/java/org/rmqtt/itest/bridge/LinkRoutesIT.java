package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** An operator uses the routes under {@code /bridges} on both sides of a link that is down. */
@Tag("long")
class LinkRoutesIT {

    private static final String PATH = "/bridges/rmqtt-link/plant";
    private static final int MAX_PACKET_SIZE = 10_000;

    @Test
    void theRoutesWorkOnBothSidesDuringAnOutage(@TempDir Path directory) throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged hub = new Bridged(directory.resolve("hub"));
                Bridged site = new Bridged(directory.resolve("site"))) {
            hub.builder().plugin("rmqtt-acl", SiteLinks.RULES).plugin(PLUGIN, grant("plant", "'up/#'", "'down/#'"));
            hub.start();
            await(hub.api, "plant", row -> row.get("last_error").getAsString().contains("never connected"));
            assertThat(hub.api.get(PATH + "/queue").text()).contains("first connection");
            site.builder().plugin(PLUGIN, link("plant", proxy.open(hub.port()), "'down/#'", "'up/#'"));
            site.start();
            try (Peer office = Peer.of(5, "office").connect(hub.port());
                    Peer machine = Peer.of(5, "machine").connect(site.port())) {
                office.subscribe("up/#", 1);
                machine.subscribe("down/#", 1);
                awaitRoute(hub.api, "plant", "down/x", true);
                awaitRoute(site.api, "plant", "up/x", true);
                proxy.mode(LinkProxy.Mode.CUT, 0);

                operate(hub, office, "down");
                assertThat(call(hub, "DELETE", "/clients/$link/plant", null, 409))
                        .contains("queue of a configured link");
                operate(site, machine, "up");
                assertThat(call(hub, "PUT", PATH + "/skip", null, 409)).contains("no dead letters");
                assertThat(call(hub, "PUT", PATH + "/dead-letters/retry", null, 409))
                        .contains("no dead letters");

                proxy.mode(LinkProxy.Mode.OPEN, 0);
                for (Peer reader : List.of(office, machine)) {
                    assertThat(List.of(reader.take().text(), reader.take().text()))
                            .containsExactly("narrowed", "widened");
                }
                await(hub.api, "plant", "sent", 2);
                await(hub.api, "plant", "received", 2);
            }
            for (Bridged side : List.of(hub, site)) {
                call(side, "DELETE", PATH, null, 200);
                Bridged.await(side.api, PATH + "/queue", answer -> answer.status() == 404);
            }
        }
    }

    @Test
    @Tag("soak")
    void editsRefusalsAndAReusedNameAreReported(@TempDir Path directory) throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged hub = new Bridged(directory.resolve("hub"));
                Bridged site = new Bridged(directory.resolve("site"))) {
            hub.builder()
                    .plugin("rmqtt-acl", SiteLinks.RULES)
                    .key("listener.tcp.external.max_packet_size", Integer.toString(MAX_PACKET_SIZE))
                    .key("listener.tcp.external.max_mqueue_len", "2")
                    .key("mqtt.mqueue_when_full", "'reject'")
                    .plugin("rmqtt-retainer", "")
                    .plugin(PLUGIN, grant("plant", "'up/#'", "'down/#'") + "linger = '0'\n");
            hub.start();
            site.builder()
                    .plugin("rmqtt-retainer", "")
                    .plugin(PLUGIN, link("plant", proxy.open(hub.port()), "'down/#'", "'up/#'"));
            site.start();
            try (Peer office = Peer.of(5, "office").connect(hub.port());
                    Peer machine = Peer.of(5, "machine").connect(site.port())) {
                office.subscribe("up/large", 1);
                machine.subscribe("down/#", 1);
                awaitRoute(hub.api, "plant", "down/x", true);
                awaitRoute(site.api, "plant", "up/large", true);

                theLargestRetainedMessageCrosses(office, machine);
                aRejectedMessageIsNotDropped(hub, site, machine);
                theHubNamesTheLastRefusal(hub, site);
                proxy.mode(LinkProxy.Mode.CUT, 0);
                aRestartingLinkHasItsRoutes(site, machine);
                aReusedNameIsWarnedAbout(hub, office);
            }
        }
    }

    private static void theLargestRetainedMessageCrosses(Peer office, Peer machine) throws Exception {
        // the fixed header, the topic, the packet identifier and the length of the properties
        String payload = "x".repeat(MAX_PACKET_SIZE - 3 - 10 - 2 - 1);
        assertThat(office.publish("to/other", 1, payload)).isLessThan(0x80);

        machine.retain("up/large", 1, payload);

        assertThat(office.take().text()).isEqualTo(payload);
    }

    private static void aRejectedMessageIsNotDropped(Bridged hub, Bridged site, Peer machine) throws Exception {
        try (Peer reader = Peer.of(5, "reader").resume().connect(hub.port())) {
            reader.subscribe("up/x", 1);
            reader.disconnect();
        }
        awaitRoute(site.api, "plant", "up/x", true);
        Await.until("the hub rejects a message", () -> {
            machine.publish("up/x", 1, "retried");
            return site.process.output().contains("a queue for this topic is full");
        });

        assertThat(site.process.output()).doesNotContain("max_publishes_per_second");
        assertThat(call(hub, "GET", "/sessions/drops", null, 200)).doesNotContain("$link/plant");
    }

    private static void theHubNamesTheLastRefusal(Bridged hub, Bridged site) throws Exception {
        call(site, "PUT", PATH, "{\"username\": \"other\"}", 200);

        await(
                hub.api,
                "plant",
                row -> row.get("last_error")
                        .getAsString()
                        .contains("from 127.0.0.1, was refused: rmqtt-link has no grant"));
    }

    private static void aRestartingLinkHasItsRoutes(Bridged site, Peer machine) throws Exception {
        for (int limit = 5000; limit < 5010; limit++) {
            call(site, "PUT", PATH, "{\"queue.max_messages\": " + limit + "}", 200);
            call(site, "GET", PATH, null, 200);
            call(site, "PUT", PATH + (limit % 2 == 0 ? "/resume" : "/pause"), null, 200);
        }
        await(site.api, "plant", "state", "paused");

        machine.publish("up/x", 1, "purged");
        call(site, "PUT", PATH, "{\"queue.max_messages\": 6000}", 200);
        assertThat(site.api
                        .call("DELETE", PATH + "/queue", null)
                        .object()
                        .get("dropped")
                        .getAsLong())
                .isPositive();
    }

    private static void aReusedNameIsWarnedAbout(Bridged hub, Peer office) throws Exception {
        office.publish("down/x", 1, "one");
        office.publish("down/x", 1, "two");
        hub.process.plugin(PLUGIN, "grants = []\n");
        await(hub.api, "plant", "state", "removed");
        String request = "{\"name\":\"plant\",\"out\":[\"down/#\"],\"server\":\"tcp://hq:1883\",\"replace\":true}";

        assertThat(call(hub, "POST", "/links", request, 200)).contains("it has 2 messages", PATH + "/queue");
        assertThat(call(hub, "POST", "/links", request, 200)).doesNotContain("removed grant");
    }

    private static void operate(Bridged side, Peer publisher, String root) throws Exception {
        await(side.api, "plant", "state", "down");
        publisher.publish(root + "/x", 1, "purged");
        await(side.api, "plant", "queue_bytes", (root + "/x" + "purged").length());
        assertThat(call(side, "GET", PATH + "/queue", null, 200)).contains(root + "/x");
        assertThat(call(side, "DELETE", PATH + "/queue", null, 200)).contains("1");
        await(side.api, "plant", "dropped", 1);
        call(side, "DELETE", "/clients/offlines", null, 200);
        assertThat(call(side, "PUT", PATH + "/test", null, 200)).contains("false");
        call(side, "GET", PATH + "/dead-letters", null, 200);

        call(side, "PUT", PATH + "/pause", null, 200);
        await(side.api, "plant", "state", "paused");
        call(side, "PUT", PATH + "/resume", null, 200);
        call(side, "PUT", PATH, "{\"out\": [\"" + root + "/x\"]}", 200);
        publisher.publish(root + "/y", 1, "outside");
        assertThat(publisher.publish(root + "/x", 1, "narrowed")).isZero();
        call(side, "PUT", PATH, "{\"enable\": false}", 200);
        publisher.publish(root + "/x", 1, "disabled");
        assertThat(call(side, "GET", PATH, null, 200))
                .as(() -> side.process.output())
                .contains("\"disabled\"", "\"queue_messages\":1,");
        call(side, "PUT", PATH, "{\"enable\": true, \"out\": [\"" + root + "/#\"]}", 200);
        publisher.publish(root + "/y", 1, "widened");
    }

    private static String call(Bridged side, String method, String path, String body, int status) throws Exception {
        Api.Answer answer = side.api.call(method, path, body);
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.text()).doesNotContain("has not taken effect");
        return answer.text();
    }
}
