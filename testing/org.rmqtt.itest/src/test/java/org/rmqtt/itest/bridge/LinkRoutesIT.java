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

/** An operator uses the routes under {@code /bridges} on both sides of a link that is down. */
@Tag("long")
class LinkRoutesIT {

    private static final String PATH = "/bridges/rmqtt-link/plant";

    @Test
    void theRoutesWorkOnBothSidesDuringAnOutage(@TempDir Path directory) throws Exception {
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged hub = new Bridged(directory.resolve("hub"));
                Bridged site = new Bridged(directory.resolve("site"))) {
            hub.builder().plugin(PLUGIN, grant("plant", "'up/#'", "'down/#'"));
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
        awaitRoute(side.api, "plant", root + "/y", false);
        publisher.publish(root + "/y", 1, "outside");
        publisher.publish(root + "/x", 1, "narrowed");
        call(side, "PUT", PATH, "{\"enable\": false}", 200);
        awaitRoute(side.api, "plant", root + "/x", false);
        publisher.publish(root + "/x", 1, "disabled");
        call(side, "PUT", PATH, "{\"enable\": true, \"out\": [\"" + root + "/#\"]}", 200);
        awaitRoute(side.api, "plant", root + "/y", true);
        publisher.publish(root + "/y", 1, "widened");
    }

    private static String call(Bridged side, String method, String path, String body, int status) throws Exception {
        Api.Answer answer = side.api.call(method, path, body);
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        return answer.text();
    }
}
