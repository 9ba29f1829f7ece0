package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** What of rmqtt-queue needs the framework: its file, the filters of clients, rules, tenants and the plug-in's lifecycle; and the keys of the reject policy. The simulator has the rest. */
@Tag("long")
class QueueIT {
    private static final String PLUGIN = "rmqtt-queue";
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int FILTER_INVALID = 0x8F;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int PUBACK = 4;

    private static final String QUEUES = """
            [[queues]]
            name = "orders"
            topic_filter = "shop/+/order"

            [[queues]]
            name = "secrets"
            topic_filter = "secret/#"

            [[queues]]
            name = "plant"
            tenant = "plant"
            topic_filter = "jobs/#"

            [[queues]]
            name = "lifecycle"
            topic_filter = "life/#"

            [[queues]]
            name = "moved"
            topic_filter = "before"
            """;

    @TempDir
    static Path directory;

    private static BrokerProcess broker;

    private static BrokerProcess start(String queues) throws IOException {
        return BrokerProcess.in(directory)
                .key("mqtt.mqueue_when_full", "'reject'")
                .key("listener.tcp.external.max_mqueue_len", "2")
                .plugin("rmqtt-bridge-egress-mqtt", """
                        [[bridges]]
                        enable = true
                        name = "down"
                        server = "127.0.0.1:%d"
                        queue.max_messages = 2
                        queue.when_full = "reject"
                        [[bridges.entries]]
                        local.topic_filter = "bridged"
                        """.formatted(BrokerProcess.freePort()))
                .plugin(PLUGIN, queues)
                // neither may touch what consumers get
                .plugin("rmqtt-message-storage", "")
                .plugin("rmqtt-topic-rewrite", "")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-session-storage", "")
                .plugin(
                        "rmqtt-tenants",
                        "username_separator = '@'\nallow_without_tenant = true\nmax_queued_bytes = '1KB'")
                .plugin("rmqtt-acl", """
                        rules = [
                            ['allow', { user = 'w@plant', password = 'x' }, 'connect'],
                            ['allow', { user = 'w@other', password = 'x' }, 'connect'],
                            ['deny', 'all', 'subscribe', ['secret/#']],
                            ['allow', 'all'],
                        ]
                        """)
                .start();
    }

    @BeforeAll
    static void start() throws IOException {
        broker = start(QUEUES);
        assertThat(broker.output()).doesNotContain(" ERROR ");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static Peer connect(int level, String id) throws IOException {
        return Peer.of(level, id).connect(broker.port());
    }

    private static void publish(String topic, String text) throws IOException {
        try (Peer publisher = connect(5, "publisher")) {
            assertThat(publisher.publish(topic, 1, text)).isLessThan(0x80);
        }
    }

    private static void call(String action) throws IOException, InterruptedException {
        assertThat(new Api(broker)
                        .call("PUT", "/plugins/1/" + PLUGIN + "/" + action, null)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aMessageWaitsForAConsumerAndReturnsUntilItIsAcknowledged() throws IOException {
        publish("shop/7/order", "tea");

        try (Peer first = connect(4, "first")) {
            assertThat(first.subscribe("$queue/orders/shop/+/order", 2)).isOne();
            assertThat(first.receive().topic()).isEqualTo("shop/7/order");
        }
        try (Peer second = connect(5, "second")) {
            assertThat(second.subscribe("$queue/orders", 1)).isOne();
            Peer.Delivery again = second.receive();
            assertThat(again.props().toString()).contains("delivery-count", "2");
            second.ack(PUBACK, again.id(), 0x80);
            assertThat(second.take().props().toString()).contains("delivery-count", "3");
            assertThat(second.unsubscribe("$queue/orders")).containsExactly(0);
        }
    }

    @Test
    void aFullSessionRefusesPublishersAndDropsNothing() throws IOException {
        try (Peer publisher = connect(5, "filler")) {
            Peer away = Peer.of(5, "away").resume().connect(broker.port());
            away.subscribe("full", 1);
            away.disconnect();

            assertThat(List.of(
                            publisher.publish("full", 1, "a"),
                            publisher.publish("full", 1, "b"),
                            publisher.publish("full", 1, "c")))
                    .containsExactly(0, 0, QUOTA_EXCEEDED);

            try (Peer back = Peer.of(5, "away").resume().connect(broker.port());
                    Peer old = connect(4, "old")) {
                old.publish("full", 1, "d");
                assertThat(List.of(
                                back.take().text(),
                                back.take().text(),
                                back.take().text()))
                        .containsExactly("a", "b", "d");
            }
        }
    }

    @Test
    void aTenantAtItsQuotaHasPublishersRefused() throws IOException {
        Peer away = Peer.of(5, "away").credentials("w@other", "x").resume().connect(broker.port());
        away.subscribe("quota", 1);
        away.disconnect();

        try (Peer publisher = Peer.of(5, "filler").credentials("w@other", "x").connect(broker.port())) {
            assertThat(publisher.publish("quota", 1, "x".repeat(2000))).isZero();
            assertThat(publisher.publish("quota", 1, "small")).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    @Test
    void aSharedGroupRefusesPublishersWhenAllItsMembersAreFull() throws IOException {
        for (String id : List.of("one", "other")) {
            Peer member = Peer.of(5, id).resume().connect(broker.port());
            member.subscribe("$share/g/group", 1);
            member.disconnect();
        }

        try (Peer publisher = connect(5, "grouped")) {
            for (int i = 0; i < 4; i++) {
                assertThat(publisher.publish("group", 1, "m")).isZero();
            }
            assertThat(publisher.publish("group", 1, "m")).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    @Test
    void aFullBridgeRefusesPublishers() throws IOException {
        try (Peer publisher = connect(5, "bridged")) {
            assertThat(List.of(
                            publisher.publish("bridged", 1, "a"),
                            publisher.publish("bridged", 1, "b"),
                            publisher.publish("bridged", 1, "c")))
                    .containsExactly(0, 0, QUOTA_EXCEEDED);
        }
    }

    @Test
    void wrongSubscriptionsAreRefused() throws IOException {
        try (Peer client = connect(5, "wrong")) {
            assertThat(client.subscribe(Props.none(), 1, "$queue/none", "$queue/orders/#", "$queue/", "$queue/plant"))
                    .containsOnly(FILTER_INVALID);
            assertThat(client.subscribe(
                            Props.none(),
                            1,
                            "$share/$queue:none/#",
                            "$share/$queue:orders/shop/7/order",
                            "$share/$queue:plant/#"))
                    .containsOnly(FILTER_INVALID);
            assertThat(client.subscribe("$share/$queue:secrets/#", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(client.subscribe("$queue/orders", 0)).isEqualTo(0x83);
            assertThat(client.subscribe(Props.none(), 1, "$queue/secrets", "$share/$queue:secrets/secret/#"))
                    .containsOnly(NOT_AUTHORIZED);
        }
    }

    @Test
    void aTenantHasOnlyItsOwnQueuesAndTopics() throws IOException {
        try (Peer worker = Peer.of(5, "worker").credentials("w@plant", "x").connect(broker.port());
                Peer other = Peer.of(5, "worker").credentials("w@other", "x").connect(broker.port())) {
            assertThat(other.subscribe(Props.none(), 1, "$queue/plant", "$queue/orders"))
                    .containsOnly(FILTER_INVALID);
            other.subscribe("$share/$queue:plant/jobs/#", 1);
            other.publish("jobs/1", 1, "another tenant's");
            publish("jobs/1", "no tenant's");
            worker.publish("jobs/1", 1, "own");

            worker.subscribe("$queue/plant", 1);
            Peer.Delivery job = worker.take();

            assertThat(job.topic() + " " + job.text()).isEqualTo("jobs/1 own");
            other.expectNothing();
        }
    }

    @Test
    void aConsumerFollowsItsQueueToAnotherFilter() throws IOException {
        try (Peer worker = connect(5, "follower")) {
            worker.subscribe("$share/$queue:moved/#", 1);
            broker.secure(PLUGIN, QUEUES.replace("\"before\"", "\"after\""));
            new Api(broker)
                    .await(
                            "/subscriptions",
                            all -> all.text().contains("\"after\"")
                                    && !all.text().contains("before"));

            publish("after", "moved");

            assertThat(worker.take().text()).isEqualTo("moved");
            assertThat(worker.unsubscribe("$share/$queue:moved/#")).containsExactly(0);
        }
    }

    @Test
    void noMessageIsMissedWhileThePluginIsStoppedOrItsFileIsInvalid() throws Exception {
        try (Peer early = connect(5, "early");
                Peer late = connect(5, "late")) {
            early.subscribe("$queue/lifecycle", 1);
            call("unload");
            publish("life/1", "stopped");
            early.expectNothing();
            call("load");
            assertThat(early.take().text()).isEqualTo("stopped");
            early.disconnect();

            for (String filter : List.of("$queue/lifecycle", "$share/$queue:lifecycle/life/#")) {
                call("unload");
                assertThat(late.subscribe("$share/$queue:lifecycle/#", 1))
                        .as("without the plug-in, the rules see #")
                        .isEqualTo(NOT_AUTHORIZED);
                assertThat(late.subscribe(filter, 1)).isOne();
                publish("life/2", "subscribed while stopped");
                call("load");
                assertThat(late.take().text()).isEqualTo("subscribed while stopped");
                assertThat(late.unsubscribe(filter)).containsExactly(0);
            }
            new Api(broker).await("/clients", all -> !all.text().contains("early"));
        }
        int from = broker.mark();
        broker.plugin(PLUGIN, QUEUES.replace("topic_filter = \"life/#\"", "topic_filter = \"life/#/\""));
        assertThat(broker.awaitLine(from, line -> line.contains("life/#/"))).contains("rmqtt-queue.toml");
        publish("life/3", "invalid");
        assertThat(broker.terminate()).isIn(0, 143);

        broker = start(QUEUES);

        try (Peer worker = connect(5, "last")) {
            worker.subscribe("$queue/lifecycle", 1);
            assertThat(worker.take().text()).isEqualTo("invalid");
        }
    }
}
