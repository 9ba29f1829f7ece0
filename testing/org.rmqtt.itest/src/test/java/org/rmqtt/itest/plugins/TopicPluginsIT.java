package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Rewritten topics, automatic subscriptions and messages for one client, and the parts of the core that can be switched off. */
@Tag("long")
class TopicPluginsIT {
    private static final String REWRITE = "rmqtt-topic-rewrite";
    private static final String RULES = """
        rules = [
          { action = "all", source_topic_filter = "old/+/#", dest_topic = "new/$1", regex = "^old/(.+)$" },
          { action = "ALL", source_topic_filter = "old/a/1", dest_topic = "first" },
          { action = "all", source_topic_filter = "old/b/#", dest_topic = "digits/$1", regex = '(\\d+)' },
          { action = "all", source_topic_filter = "new/#", dest_topic = "never" , regex = "no match" },
          { action = "all", source_topic_filter = "swap/+/+", dest_topic = "swapped/$2/$1", regex = "swap/(.+)/(.+)" },
          { action = "publish", source_topic_filter = "me", dest_topic = "devices/${clientid}" },
          { action = "publish", source_topic_filter = "user", dest_topic = "users/${username}" },
          { action = "publish", source_topic_filter = "boss", dest_topic = "p2p/boss/mail" },
        ]
        """;
    private static final int SHARED_AVAILABLE = 0x2A;

    @TempDir
    Path directory;

    private static String next(Peer peer) throws IOException {
        Peer.Delivery delivery = peer.take();
        return delivery.topic() + "=" + delivery.text();
    }

    @Test
    void theMostSpecificRuleRewritesOnceWhoeverPublishes() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .plugin(REWRITE, RULES)
                        .plugin("rmqtt-http-api", "")
                        .borrow();
                Peer all = Peer.of(5, "all").connect(broker.port());
                Peer device = Peer.of(4, "d1").will("me", "gone", 1, false).connect(broker.port());
                Peer wild = Peer.of(4, "#").connect(broker.port())) {
            all.subscribe("#", 1);
            for (String pair : List.of(
                    "old/a/2 new/a/2",
                    "old/a new/a",
                    "old/a/1 first",
                    "old/b/x12y digits/12",
                    "old/b/x old/b/x",
                    "new/x never",
                    "me devices/d1",
                    "user user",
                    "old old")) {
                device.publish(pair.split(" ")[0], 1, "m");
                assertThat(all.take().topic()).isEqualTo(pair.split(" ")[1]);
            }
            wild.publish("me", 1, "m");
            assertThat(next(all)).isEqualTo("me=m");
            assertThat(new Api(broker).get("/metrics").text()).contains("\"topic.rewrite.skipped\":3");
            new Api(broker).post("/mqtt/publish", "{\"topic\":\"old/api\",\"payload\":\"m\"}");
            assertThat(next(all)).isEqualTo("new/api=m");

            broker.plugin(
                    REWRITE,
                    "rules = [\n{ action = 'all', source_topic_filter = 'old', dest_topic = 'x', regex = '(' }]");
            broker.awaitLine(line -> line.contains(REWRITE + ".toml:2: rules.0.regex = (: missing closing )"));
            broker.secure(REWRITE, "rules = [{ action = 'all', source_topic_filter = 'old', dest_topic = 'edited' }]");
            device.publish("old", 1, "m");
            assertThat(next(all)).isEqualTo("edited=m");
            device.raw().close();
            assertThat(next(all)).isEqualTo("devices/d1=gone");
        }
    }

    @Test
    void subscribersGetTheTopicsThatTheyHaveAskedForAlsoAfterACrash() throws Exception {
        BrokerProcess.Builder setup =
                BrokerProcess.in(directory).plugin(REWRITE, RULES).key("listener.tcp.external.max_subscriptions", "3");
        try (BrokerProcess broker = setup.start();
                Peer device = Peer.of(5, "device").resume().connect(broker.port())) {
            assertThat(device.subscribe(Props.none(), 1, "old/+/x/#", "$share/g/old/a/1", "swap/+/+", "fourth"))
                    .containsExactly(1, 1, 1, 0x97);
        }
        try (BrokerProcess broker = setup.start();
                Peer device = Peer.of(5, "device").resume().connect(broker.port());
                Peer other = Peer.of(5, "other").connect(broker.port())) {
            for (String pair :
                    List.of("old/c/x/1/2 old/c/x/1/2", "old/c/x old/c/x", "first old/a/1", "swap/1/2 swapped/2/1")) {
                other.publish(pair.split(" ")[0], 1, "m");
                assertThat(device.take().topic()).isEqualTo(pair.split(" ")[1]);
            }
            assertThat(other.publish("$rmqtt/as/$share%2Fg%2Ffirst/$share%2Fg%2Fold%2Fa%2F1", 1, "to the note"))
                    .isEqualTo(0x10);
            broker.secure(REWRITE, "restore_topics = false\n" + RULES);
            device.subscribe("$share/g/old/a/1", 1);
            other.publish("first", 1, "m");
            assertThat(next(device)).isEqualTo("first=m");
            broker.secure(REWRITE, "rules = []");
            assertThat(device.unsubscribe("old/+/x/#")).containsExactly(0);
            assertThat(other.publish("new/c/x", 1, "m")).isEqualTo(0x10);
        }
    }

    @Test
    void clientsAreSubscribedAsIfTheyHadAsked() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .plugin("rmqtt-auto-subscription", """
                    subscribes = [
                      { topic_filter = "to/${clientid}/#", qos = 1 },
                      { topic_filter = "users/${username}", qos = 2 },
                      { topic_filter = "secret", qos = 1 },
                      { topic_filter = "$exclusive/one", qos = 1 },
                    ]""")
                        .plugin("rmqtt-acl", "rules = [['deny', 'all', 'subscribe', ['secret']], ['allow', 'all']]")
                        .borrow();
                Peer wild = Peer.of(5, "+").connect(broker.port())) {
            assertThat(wild.retain("to/d/1", 1, "kept")).isEqualTo(0x10);
            try (Peer device = Peer.of(5, "d").resume().credentials("anna", "x").connect(broker.port())) {
                assertThat(next(device)).isEqualTo("to/d/1=kept");
                assertThat(wild.publish("secret", 1, "m")).isEqualTo(0x10);
                device.publish("one", 1, "m");
                assertThat(next(wild)).isEqualTo("one=m");
                wild.publish("users/anna", 2, "m");
                assertThat(next(device)).isEqualTo("users/anna=m");
                assertThat(device.unsubscribe("to/d/#")).containsExactly(0);
            }
            try (Peer device = Peer.of(5, "d").resume().connect(broker.port())) {
                assertThat(next(device)).isEqualTo("to/d/1=kept");
            }
        }
    }

    @Test
    void aMessageForOneClientReachesNobodyElse() throws Exception {
        BrokerProcess.Builder setup = BrokerProcess.in(directory)
                .plugin("rmqtt-p2p-messaging", "mode = 'both'")
                .plugin(REWRITE, RULES)
                .plugin(
                        "rmqtt-acl",
                        "disconnect_if_pub_rejected = false\nrules = [['deny', { clientid = 'spy' }, 'publish', ['p2p/boss/#']], ['allow', 'all']]");
        try (BrokerProcess broker = setup.start();
                Peer boss = Peer.of(5, "boss").resume().connect(broker.port());
                Peer spy = Peer.of(5, "spy").connect(broker.port());
                Peer sender = Peer.of(5, "sender").connect(broker.port())) {
            spy.subscribe("#", 1);
            assertThat(spy.publish("p2p/boss/t", 1, "m")).isEqualTo(0x87);
            assertThat(sender.publish("p2p/nobody/t", 1, "m")).isEqualTo(0x10);
            sender.publish("p2p/boss/a/b", 2, "1");
            assertThat(boss.take())
                    .extracting(Peer.Delivery::topic, Peer.Delivery::qos)
                    .containsExactly("a/b", 2);
            sender.publish("a/b/p2p/boss", 0, "2");
            assertThat(next(boss)).isEqualTo("a/b=2");
            boss.disconnect();
            sender.retain("boss", 1, "3");
            sender.publish("p2p/boss", 1, "ordinary");
            assertThat(next(spy)).isEqualTo("p2p/boss=ordinary");
        }
        try (BrokerProcess broker = setup.start();
                Peer boss = Peer.of(5, "boss").resume().connect(broker.port());
                Peer spy = Peer.of(5, "spy").connect(broker.port())) {
            assertThat(next(boss)).isEqualTo("mail=3");
            spy.subscribe("#", 1);
            spy.expectNothing();
            boss.subscribe("+", 1);
            assertThat(boss.take())
                    .extracting(Peer.Delivery::topic, Peer.Delivery::isRetained)
                    .containsExactly("mail", true);
        }
    }

    @Test
    void sharedSubscriptionsAndCountersCanBeSwitchedOff() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin("rmqtt-http-api", "")
                        .key("plugins.disabled_default_startups", "['rmqtt-counter', 'rmqtt-shared-subscription']")
                        .start();
                Peer peer = Peer.of(5, "five").connect(broker.port());
                Peer old = Peer.of(4, "four").connect(broker.port())) {
            assertThat(peer.connAckProps().number(SHARED_AVAILABLE)).isZero();
            assertThat(peer.subscribe("$share/g/t", 1)).isEqualTo(0x9E);
            assertThat(old.subscribe("$share/g/t", 1)).isEqualTo(0x80);
            Api api = new Api(broker);
            assertThat(api.get("/features/1").text())
                    .contains("\"shared_subscription\":false", "\"session_storage\":true");
            assertThat(api.get("/metrics/1").text()).contains("\"client.connected\":0");

            api.call("PUT", "/plugins/1/rmqtt-counter/load", null);
            api.call("PUT", "/plugins/1/rmqtt-shared-subscription/load", null);
            try (Peer later = Peer.of(5, "later").connect(broker.port())) {
                assertThat(later.connAckProps().has(SHARED_AVAILABLE)).isFalse();
                assertThat(later.subscribe("$share/g/t", 1)).isEqualTo(1);
                assertThat(api.get("/metrics/1").text()).contains("\"client.connected\":1");
            }
        }
    }
}
