package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Three brokers in a full mesh: a dials b through a proxy and dials c, and b dials c. Each test has its own topics. */
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
class SiteLinksIT {

    private static final String ALL = "'t/#', 't/+/x', 'up/#', 'down/#'";
    private static final int RETAIN_AS_PUBLISHED = 8;
    private static final int MAX_FILTERS = 60;

    private static Bridged a;
    private static Bridged b;
    private static Bridged c;
    private static LinkProxy proxy;
    private static int tenantPort;
    private static String settingsOfA;

    private record Way(Bridged from, Bridged to) {}

    private static List<Way> bothWays() {
        return List.of(new Way(a, b), new Way(b, a));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        int portOfB = BrokerProcess.freePort();
        tenantPort = BrokerProcess.freePort();
        proxy = new LinkProxy(Duration.ZERO);
        c = new Bridged(directory.resolve("c"));
        c.builder()
                .key("listener.tcp.acme.addr", "'127.0.0.1:" + tenantPort + "'")
                .key("listener.tcp.acme.allow_anonymous", "true")
                .plugin(
                        "rmqtt-acl",
                        "rules = [" + SiteLinks.USERS
                                + ", ['deny', {user = 'ac'}, 'publish', ['t/jobs/denied']], ['deny', {user = 'ac'}, 'subscribe', ['t/closed']], ['allow', 'all']]")
                .plugin("rmqtt-queue", "[[queues]]\nname = 'jobs'\ntopic_filter = 't/jobs/+'")
                .plugin(
                        "rmqtt-tenants",
                        "allow_without_tenant = true\n[[tenants]]\nname = 'acme'\nlisteners = ['tcp.acme']\nmax_queued_bytes = '100KB'")
                .plugin(
                        PLUGIN,
                        grant("ac", "'t/#'", "'t/#'")
                                + grant("bc", "'t/#'", "'t/#'")
                                + grant("acme", "'own/#'", "'own/#'"));
        c.start();
        // nothing listens at the first server of its list
        String toC = link("bc", c.port(), ALL, ALL)
                .replace("server = '", "server = '127.0.0.1:" + BrokerProcess.freePort() + ", ");
        String settingsOfB = "max_filters = " + MAX_FILTERS + "\n" + toC + grant("ab", ALL, ALL);
        b = new Bridged(directory.resolve("b"));
        b.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .key("listener.tcp.external.addr", "'127.0.0.1:" + portOfB + "'")
                .plugin(PLUGIN, settingsOfB);
        settingsOfA = "max_filters = " + MAX_FILTERS + "\n" + link("ab", proxy.open(portOfB), ALL, ALL)
                + link("ac", c.port(), ALL, ALL) + link("acme", tenantPort, "'own/#'", "'own/#'");
        a = new Bridged(directory.resolve("a"));
        a.builder().plugin(PLUGIN, settingsOfA);
        b.start();
        a.start();
    }

    @AfterAll
    static void stop() {
        List.of(a, b, c).forEach(Bridged::close);
        proxy.close();
    }

    private static Peer connect(Bridged broker, String clientId) throws Exception {
        return Peer.of(5, clientId).connect(broker.port());
    }

    @Test
    void aMessageCrossesOnceAndUnchangedIfItHasASubscriber() throws Exception {
        for (Way way : bothWays()) {
            String root = "t/once" + way.to.port();
            try (Peer publisher = connect(way.from, "publisher");
                    Peer reader = connect(way.to, "reader");
                    Peer member = connect(way.to, "member")) {
                publisher.publish(root + "/x", 1, "before");
                reader.subscribe(root + "/x", 2);
                member.subscribe("$share/g/" + root + "/+", 1);
                awaitRoute(way.from.api, "ab", root + "/y", true);
                for (int qos = 0; qos <= 2; qos++) {
                    publisher.publish(
                            root + "/x",
                            qos,
                            "q" + qos,
                            Props.none()
                                    .user("k", "v")
                                    .text(Props.CONTENT_TYPE, "text")
                                    .text(Props.RESPONSE_TOPIC, "back"));
                    Peer.Delivery got = reader.take();
                    assertThat(got.text()).isEqualTo("q" + qos);
                    assertThat(got.qos()).isEqualTo(qos);
                    assertThat(got.props().ids())
                            .containsExactlyInAnyOrder(Props.USER_PROPERTY, Props.CONTENT_TYPE, Props.RESPONSE_TOPIC);
                    assertThat(got.props().all(Props.USER_PROPERTY)).hasSize(1);
                    assertThat(member.take().text()).isEqualTo("q" + qos);
                }
                publisher.publish(root + "/x", 2, "expires", Props.none().number(Props.MESSAGE_EXPIRY, 1000));
                assertThat(reader.take().props().number(Props.MESSAGE_EXPIRY)).isBetween(800L, 1000L);
                awaitRoute(way.from.api, "ab", root + "/deeper/y", false);
            }
        }
    }

    @Test
    void inAMeshEachSubscriberGetsEachMessageOnce() throws Exception {
        Random random = new Random(Long.getLong("seed", 1));
        List<Bridged> brokers = List.of(a, b, c);
        List<String> names = List.of("a", "b", "c");
        List<Peer> clients = List.of(connect(a, "mesh"), connect(b, "mesh"), connect(c, "mesh"));
        try {
            for (int round = 0; round < 8; round++) {
                String topic = "t/mesh/" + round;
                Map<Integer, String> filters = new HashMap<>();
                for (int i = random.nextInt(1, 5); i > 0; i--) {
                    filters.put(
                            random.nextInt(3),
                            List.of(topic, topic + "/#", "+/mesh/" + round).get(random.nextInt(3)));
                }
                for (Map.Entry<Integer, String> each : filters.entrySet()) {
                    int to = each.getKey();
                    clients.get(to).subscribe(each.getValue(), 1);
                    for (int from : List.of((to + 1) % 3, (to + 2) % 3)) {
                        awaitRoute(
                                brokers.get(from).api,
                                names.get(Math.min(from, to)) + names.get(Math.max(from, to)),
                                topic,
                                true);
                    }
                }
                // a copy that came by a detour would be among the messages of a later publisher or round
                for (int from = 0; from < 3; from++) {
                    try (Peer publisher = connect(brokers.get(from), "publisher")) {
                        publisher.publish(topic, 1, round + names.get(from));
                    }
                    for (int to : filters.keySet()) {
                        assertThat(clients.get(to).take().text()).isEqualTo(round + names.get(from));
                    }
                }
            }
        } finally {
            for (Peer client : clients) {
                client.close();
            }
        }
    }

    @Test
    void retainedMessagesAreCopiedWhileTheyHaveASubscriber() throws Exception {
        for (Way way : bothWays()) {
            String root = "t/state" + way.to.port();
            try (Peer publisher = connect(way.from, "publisher");
                    Peer reader = connect(way.to, "reader");
                    Peer third = connect(c, "reader")) {
                publisher.retain(root + "/1", 0, "old");
                reader.subscribe(root + "/+", 1 | RETAIN_AS_PUBLISHED);
                assertThat(reader.take())
                        .matches(got -> got.isRetained() && got.text().equals("old"));

                // both other brokers have it now, but only its origin passes it on
                third.subscribe(root + "/+", 1);
                assertThat(third.take().text()).isEqualTo("old");
                awaitRoute(way.to.api, way.to == a ? "ac" : "bc", root + "/1", true);
                reader.publish(root + "/0", 0, "marker");
                assertThat(third.take().text()).isEqualTo("marker");
                reader.take();

                publisher.retain(root + "/1", 1, "");
                publisher.retain(root + "/2", 1, "new");
                assertThat(List.of(reader.take().text(), reader.take().text())).containsExactly("", "new");
                reader.retain(root + "/own", 1, "own");
                Bridged.await(
                        way.to.api,
                        "/retains?topic_filter=" + root + "/%2B",
                        answer -> answer.text().contains(root + "/2")
                                && !answer.text().contains(root + "/1"));
            }
        }
        for (Way way : bothWays()) {
            String root = "t/state" + way.to.port();
            assertThat(Bridged.await(
                                    way.to.api,
                                    "/retains?topic_filter=" + root + "/%2B",
                                    answer -> !answer.text().contains(root + "/2"))
                            .text())
                    .contains(root + "/own");
            assertThat(way.from
                            .api
                            .get("/retains?topic_filter=" + root + "/%2B")
                            .text())
                    .contains(root + "/2");
        }
    }

    @Test
    void aboveMaxFiltersAllTopicsCrossWithoutAGapOrADuplicate() throws Exception {
        for (Way way : bothWays()) {
            String root = way.to == b ? "up" : "down";
            String topic = root + "/many";
            Numbers.collect(way.to.port(), topic);
            awaitRoute(way.from.api, "ab", topic, true);
            try (Client many = Client.clean("many", way.to.port())) {
                List<String> filters = IntStream.rangeClosed(0, MAX_FILTERS)
                        .mapToObj(i -> root + "/filler/" + i)
                        .toList();
                Numbers.publish(way.from.port(), topic, 1, Numbers.texts(0, 1000), () -> many.subscribeAll(filters, 0));
                awaitRoute(way.from.api, "ab", root + "/unwanted", true);
            }
            assertThat(Numbers.repeats(Numbers.collected(way.to.port(), topic, 1000)))
                    .isEmpty();
        }
        awaitRoute(a.api, "ab", "up/unwanted", false);
        awaitRoute(b.api, "ab", "down/unwanted", false);
    }

    @Test
    void cutsCrashesAndAStoppedPluginLoseNothing() throws Exception {
        Numbers.collect(b.port(), "up/n");
        Numbers.collect(a.port(), "down/n");
        awaitRoute(a.api, "ab", "up/n", true);
        awaitRoute(b.api, "ab", "down/n", true);
        exchange(0, 400, () -> {
            await(a.api, "ab", "state", "connected");
            proxy.mode(LinkProxy.Mode.CUT, 0);
            proxy.mode(LinkProxy.Mode.OPEN, 0);
        });
        awaitDrained();

        assertThat(b.api.call("PUT", "/plugins/1/rmqtt-link/unload", null).status())
                .isEqualTo(200);
        await(a.api, "ab", row -> row.get("last_error").getAsString().contains("rmqtt-link is not running"));
        exchange(400, 1600, () -> {});
        b.process.close();
        a.process.close();
        a.start();
        Numbers.publish(a.port(), "up/n", 2, Numbers.texts(1600, 1700), () -> {});
        await(a.api, "ab", "queue_messages", 1300);
        proxy.mode(LinkProxy.Mode.CUT, 0);
        b.start();
        Numbers.publish(b.port(), "down/n", 2, Numbers.texts(1600, 1700), () -> {});
        await(b.api, "ab", "queue_messages", 1300);
        Bridged.await(b.api, "/alarms", answer -> answer.text().contains("bridge ab is down"));
        proxy.mode(LinkProxy.Mode.OPEN, 0);
        assertThat(Numbers.repeats(Numbers.collected(b.port(), "up/n", 1700))).isEmpty();
        assertThat(Numbers.repeats(Numbers.collected(a.port(), "down/n", 1700))).isEmpty();
        awaitDrained();
        await(b.api, "bc", "state", "connected");
    }

    private static void exchange(int from, int to, Numbers.Step halfway) throws Exception {
        Numbers.publish(a.port(), "up/n", 2, Numbers.texts(from, to), halfway);
        Numbers.publish(b.port(), "down/n", 2, Numbers.texts(from, to), halfway);
    }

    private static void awaitDrained() throws Exception {
        for (Way way : bothWays()) {
            try (Peer publisher = connect(way.from, "publisher");
                    Peer reader = connect(way.to, "reader")) {
                String topic = "t/drained" + way.to.port();
                reader.subscribe(topic, 1);
                awaitRoute(way.from.api, "ab", topic, true);
                publisher.publish(topic, 1, "marker");
                reader.take();
            }
            await(way.from.api, "ab", "queue_messages", 0);
        }
    }

    @Test
    void aTenantsLinkSeesOnlyThatTenant() throws Exception {
        try (Peer site = connect(a, "site");
                Peer outsider = connect(c, "outsider");
                Peer member = Peer.of(5, "member").connect(tenantPort)) {
            outsider.subscribe("own/secret", 1);
            member.subscribe("own/up", 1);
            site.subscribe("own/down", 1);
            awaitRoute(a.api, "acme", "own/up", true);
            awaitRoute(a.api, "acme", "own/secret", false);
            Bridged.await(c.api, "/subscriptions", answer -> answer.text().contains("own/down"));
            site.publish("own/up", 1, "up");
            assertThat(member.take().text()).isEqualTo("up");
            outsider.publish("own/down", 1, "outside");
            member.publish("own/down", 1, "inside");
            assertThat(site.take().text()).isEqualTo("inside");
            await(c.api, "acme", "state", "connected");
        }
    }

    @Test
    void aTenantsQuotaSlowsTheLinkAndDropsNothing() throws Exception {
        List<String> backlog =
                IntStream.range(0, 20).mapToObj(i -> i + " ".repeat(30_000)).toList();
        Props slowly = Props.none().number(Props.SESSION_EXPIRY, 60).number(Props.RECEIVE_MAXIMUM, 1);
        try (Peer site = connect(a, "meter");
                Peer slow = Peer.of(5, "slow").props(slowly).connect(tenantPort)) {
            slow.subscribe("own/backlog", 1);
            awaitRoute(a.api, "acme", "own/backlog", true);
            for (String text : backlog) {
                site.publish("own/backlog", 1, text);
            }
            c.process.awaitLine(line -> line.contains("Links are slowed for client $tenant/acme/slow"));
            for (String text : backlog) {
                assertThat(slow.take().text().strip()).isEqualTo(text.strip());
            }
        }
    }

    @Test
    void aWorkQueueSubscribesAndADeniedMessageDoesNotBreakTheLink() throws Exception {
        awaitRoute(a.api, "ac", "t/jobs/allowed", true);
        try (Peer publisher = connect(a, "publisher");
                Peer worker = connect(c, "worker")) {
            publisher.publish("t/jobs/denied", 1, "denied");
            Bridged.await(a.api, "/alarms", answer -> answer.text().contains("ac retries a message"));
            assertThat(await(a.api, "ac", row -> true).get("state").getAsString())
                    .isEqualTo("connected");
            publisher.publish("t/jobs/allowed", 1, "allowed");
            // a disconnect would leave the link without the reason
            assertThat(Bridged.await(
                                    a.api,
                                    "/bridges/rmqtt-link/ac/dead-letters",
                                    answer -> answer.text().contains("t/jobs/denied"))
                            .text())
                    .contains("not authorized to publish");

            worker.subscribe("$share/$queue:jobs/#", 1);
            assertThat(worker.take().text()).isEqualTo("allowed");
        }
    }

    @Test
    void aRefusedSubscriptionRaisesAnAlarmOnBothSides() throws Exception {
        try (Peer reader = connect(a, "reader")) {
            reader.subscribe("t/closed", 1);
            for (Bridged side : List.of(a, c)) {
                Bridged.await(side.api, "/alarms", answer -> answer.text().contains("ac cannot subscribe to t/closed"));
            }
        }
    }

    @Test
    void onlyTheGrantedUserGetsALink() throws Exception {
        try (Peer other = connect(c, "other");
                Peer reader = connect(c, "reader")) {
            assertThat(Peer.of(5, "$link/ac")
                            .credentials("bc", "any")
                            .refused(c.port())
                            .at(1))
                    .isEqualTo(0x87);
            assertThat(other.publish("$link/interest", 1, "0")).isEqualTo(0x87);
            other.subscribe("$link/#", 1);
            reader.subscribe("t/announced", 1);
            awaitRoute(a.api, "ac", "t/announced", true);
            other.expectNothing();
        }
        a.process.plugin(PLUGIN, settingsOfA + link("stranger", c.port(), "'t/#'", ""));
        assertThat(Bridged.await(a.api, "/alarms", answer -> answer.text().contains("stranger is down"))
                        .text())
                .contains("no grant with this link name and user name");
        a.process.plugin(PLUGIN, settingsOfA);
    }
}
