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
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** A backlog waits for its subscribers, and a link's name belongs to one site. */
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
class LinkBacklogIT {

    private static final String NAME = "plant";
    private static final String TOPICS = "'t/#'";
    private static final int MESSAGES = 20;

    private static Bridged hub;
    private static Bridged site;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        int port = BrokerProcess.freePort();
        hub = new Bridged(directory.resolve("hub"));
        hub.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .key("listener.tcp.external.addr", "'127.0.0.1:" + port + "'")
                .plugin(PLUGIN, grant(NAME, TOPICS, TOPICS) + "linger = '5m'");
        site = new Bridged(directory.resolve("site"));
        site.builder().plugin(PLUGIN, link(NAME, port, TOPICS, TOPICS) + "linger = '5m'");
        hub.start();
        site.start();
    }

    @AfterAll
    static void stop() {
        List.of(hub, site).forEach(Bridged::close);
    }

    private static Peer connect(Bridged broker, String clientId) throws Exception {
        return Peer.of(5, clientId).connect(broker.port());
    }

    @Test
    void aBacklogWaitsForASubscriberThatReturnsAfterItsBroker() throws Exception {
        restart(hub, site, "t/up");
        restart(site, hub, "t/down");
    }

    private static void restart(Bridged receiver, Bridged sender, String topic) throws Exception {
        try (Peer reader = connect(receiver, "reader")) {
            reader.subscribe(topic, 1);
            awaitRoute(sender.api, NAME, topic, true);
            receiver.process.terminate();
        }
        try (Peer publisher = connect(sender, "publisher")) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(topic, 1, "m" + i);
            }
            receiver.start();
            await(receiver.api, NAME, "awaiting_subscribers", 1);
            await(sender.api, NAME, "state", "connected");
            try (Peer reader = connect(receiver, "reader")) {
                reader.subscribe(topic, 1);
                for (int i = 0; i < MESSAGES; i++) {
                    assertThat(reader.take().text()).isEqualTo("m" + i);
                }
                assertThat(await(receiver.api, NAME, "awaiting_subscribers", 0)
                                .get("unrouted")
                                .getAsInt())
                        .isZero();

                // the filter is still in effect
                reader.unsubscribe(topic);
                publisher.publish(topic, 1, "for nobody");
                await(receiver.api, NAME, "unrouted", 1);
            }
        }
    }

    @Test
    void aCloneOfARunningSiteIsRefusedAndReported(@TempDir Path directory) throws Exception {
        await(site.api, NAME, "state", "connected");
        Path history = site.process.directory().resolve("data/link-site");
        Files.copy(history, Files.createDirectories(directory.resolve("data")).resolve(history.getFileName()));
        try (Bridged clone = new Bridged(directory)) {
            clone.builder().plugin(PLUGIN, link(NAME, hub.port(), TOPICS, TOPICS));
            clone.start();
            await(clone.api, NAME, LinkBacklogIT::isRefused);
            Bridged.await(hub.api, "/alarms", answer -> answer.text().contains("refuses another site at 127.0.0.1"));
            await(site.api, NAME, "state", "connected");
            assertThat(site.api
                            .call("PUT", "/bridges/rmqtt-link/" + NAME + "/test", null)
                            .status())
                    .isEqualTo(200);
        }
    }

    private static boolean isRefused(JsonObject row) {
        return row.get("last_error").toString().contains("is connected with this link name");
    }
}
