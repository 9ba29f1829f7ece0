package org.rmqtt.itest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.ADMINISTRATIVE_ACTION;
import static org.rmqtt.itest.access.Logins.BANNED;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.json;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/**
 * Tries each feature that names a topic or a client id for leaks between tenants. The broker has one loop, so whatever a PUBLISH
 * causes has been sent when its publisher has the acknowledgement.
 */
@Tag("long")
class TenantsIT {
    private static final String PLUGIN = "rmqtt-tenants";
    private static final String INGRESS = "rmqtt-bridge-ingress-mqtt";
    private static final String SECRET = "tenants";
    private static final int CLIENT_ID_NOT_VALID = 0x85;
    private static final int TAKEN_OVER = 0x8E;
    private static final int FILTER_INVALID = 0x8F;
    private static final int TOPIC_INVALID = 0x90;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int NO_LOCAL = 4;

    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static int listenerPort;
    private static int tests;

    /** Each test has its own tenants; one name begins with the other. */
    private final String a = "t" + ++tests;

    private final String b = a + "b";
    private final List<Peer> peers = new ArrayList<>();
    private final List<Peer> withWills = new ArrayList<>();

    /** The paths by which a message enters a tenant or is renamed. A client's path has the prefix that its topics need. */
    enum Entry {
        PUBLISH(""),
        ALIAS(""),
        DELAYED("$delayed/1/"),
        REWRITTEN("raw/"),
        P2P("p2p/observer/"),
        WILL(""),
        DELAYED_WILL("$delayed/1/"),
        REWRITTEN_WILL("raw/"),
        P2P_WILL("p2p/observer/"),
        TRUSTED_HTTP_API(""),
        TRUSTED_DELAYED_HTTP_API("$delayed/1/"),
        TRUSTED_REPUBLISH("copy/"),
        TRUSTED_INGRESS_BRIDGE("");

        final String prefix;

        Entry(String prefix) {
            this.prefix = prefix;
        }

        boolean isWill() {
            return name().endsWith("WILL");
        }
    }

    private static BrokerProcess.Builder setup(Path place) {
        return BrokerProcess.in(place)
                .key("node.loops", "1")
                .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                .plugin("rmqtt-auth-jwt", "hmac_secret = '" + SECRET + "'");
    }

    @BeforeAll
    static void start() throws IOException {
        listenerPort = BrokerProcess.freePort();
        broker = setup(directory)
                .key("listener.tcp.external.delayed_publish", "true")
                .key("listener.tcp.external.limit_subscription", "true")
                .key("listener.tcp.external.max_topic_levels", "8")
                .key("listener.tcp.external.session_takeover", "'any'")
                .key("listener.tcp.plant.addr", "'127.0.0.1:" + listenerPort + "'")
                .key("listener.tcp.plant.allow_anonymous", "true")
                .plugin(PLUGIN, """
                        attribute = "tenant"
                        username_separator = "@"
                        allow_without_tenant = true
                        max_retained_messages = 3

                        [[tenants]]
                        name = "plant"
                        listeners = ["tcp.plant"]

                        [[tenants]]
                        name = "small"
                        max_sessions = 2
                        max_retained_messages = 1
                        max_retained_bytes = "2KB"
                        client_limits.max_inflight = 3

                        [[tenants]]
                        name = "slow"
                        max_publishes_per_second = 1
                        """)
                .plugin("rmqtt-acl", """
                        disconnect_if_pub_rejected = false
                        rules = [
                            ["allow", { user = "ada@plant", password = "pw" }, "connect"],
                            ["allow", "all", "pubsub", ["own/%c", "named/${attr.rmqtt.tenant}"]],
                            ["deny", { clientid = "ruled" }, "pubsub", ["#"]],
                            ["deny", "all", "publish", ["in/denied"]],
                            ["deny", { clientid = "q" }, "subscribe", ["in/denied"]],
                            ["deny", { clientid = "absent" }, "subscribe", ["in/denied"]],
                            ["allow", "all"],
                        ]""")
                .plugin("rmqtt-topic-rewrite", """
                        rules = [
                            { action = "all", source_topic_filter = "old/#", dest_topic = "new/$1", regex = "^old/(.+)$" },
                            { action = "all", source_topic_filter = "raw/#", dest_topic = "$1", regex = "^raw/(.+)$" },
                        ]""")
                .plugin("rmqtt-auto-subscription", "subscribes = [{ topic_filter = 'inbox/${clientid}', qos = 1 }]")
                .plugin("rmqtt-p2p-messaging", "mode = 'both'")
                .plugin("rmqtt-sys-topic", "")
                .plugin("rmqtt-sparkplug", "")
                .plugin("rmqtt-republish", """
                        [[bridges]]
                        enable = true
                        dead_letter_topic = "dead"
                        [[bridges.entries]]
                        local.topic_filter = "$tenant/+/copy/#"
                        remote.skip_levels = 3
                        remote.topic = "$tenant/${level.2}/${local.topic}"
                        remote.retain = true
                        [[bridges.entries]]
                        local.topic_filter = "$tenant/+/to/+"
                        remote.topic = "$tenant/${level.4}/in/x"
                        """)
                .plugin(INGRESS, "")
                .start();
        // the broker is its own remote system
        broker.plugin(INGRESS, """
                [[bridges]]
                enable = true
                name = "tenants"
                server = "127.0.0.1:%1$d"
                [[bridges.entries]]
                remote.topic = "+/in/#"
                remote.qos = 1
                local.topic = "$tenant/${remote.topic}"
                local.retain = true

                [[bridges]]
                enable = true
                name = "plain"
                server = "127.0.0.1:%1$d"
                dead_letter_topic = "dead"
                topics = ['# in 1 "" plain/']
                """.formatted(broker.port()));
        new Api(broker)
                .await(
                        "/subscriptions",
                        answer -> Stream.of("+/in/#", "plain/#", "/copy/#", "NBIRTH")
                                .allMatch(answer.text()::contains));
    }

    @AfterAll
    static void stop() {
        broker.close();
        assertThat(broker.output()).doesNotContain("ERROR");
    }

    @AfterEach
    void closePeers() throws IOException {
        for (Peer peer : peers) {
            peer.close();
        }
    }

    private static Peer.Setup withToken(Peer.Setup client, String claims) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = base64.encodeToString(json("{'alg': 'HS256'}").getBytes(UTF_8)) + "."
                + base64.encodeToString(
                        json("{'exp': 4000000000, " + claims + "}").getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        return client.credentials("user", signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8))));
    }

    private static Peer.Setup of(String tenant, String id) throws GeneralSecurityException {
        return withToken(Peer.of(5, id), "'tenant': '" + tenant + "'");
    }

    private static Peer.Setup administrator() throws GeneralSecurityException {
        return withToken(Peer.of(5, "admin"), "'superuser': true");
    }

    private Peer connect(Peer.Setup client, int port) throws IOException {
        Peer peer = client.connect(port);
        peers.add(peer);
        return peer;
    }

    private Peer connect(Peer.Setup client) throws IOException {
        return connect(client, broker.port());
    }

    /** A superuser of tenant b that subscribes to everything that it can name. */
    private Peer neighbour(int port) throws Exception {
        Peer peer = connect(withToken(Peer.of(5, "c"), "'superuser': true, 'tenant': '" + b + "'"), port);
        assertThat(peer.subscribe(
                        Props.none(),
                        1,
                        "#",
                        "+/#",
                        "$tenant/#",
                        "$tenant/" + a + "/#",
                        "$SYS/#",
                        "$rmqtt/#",
                        "$app/#",
                        "raw/$tenant/#"))
                .containsOnly(1);
        return peer;
    }

    private static String next(Peer peer) throws IOException {
        Peer.Delivery delivery = peer.take();
        return delivery.topic() + "=" + delivery.text();
    }

    @Test
    void topicsAndAliasesStayInTheTenant() throws Exception {
        Peer neighbour = neighbour(broker.port());
        Peer outsider = connect(Peer.of(5, "c"));
        Peer own = connect(withToken(Peer.of(4, "c"), "'tenant': '" + a + "'"));
        Peer sender = connect(of(a, "sender"));
        outsider.subscribe("#", 1);
        own.subscribe("#", 2);
        sender.subscribe("#", 1 | NO_LOCAL);

        for (int qos = 0; qos <= 2; qos++) {
            sender.publish("x/y", qos, "m");
            assertThat(next(own)).isEqualTo("x/y=m");
        }
        sender.publish("aliased", 1, "1", Props.none().number(Props.TOPIC_ALIAS, 1));
        sender.publish("", 1, "2", Props.none().number(Props.TOPIC_ALIAS, 1));
        assertThat(List.of(next(own), next(own))).containsExactly("aliased=1", "aliased=2");
        for (String topic : List.of("$app/x", "$SYS/x", "$tenant/" + b + "/x", "raw/$tenant/" + b + "/x")) {
            assertThat(sender.publish(topic, 1, "m")).as(topic).isEqualTo(NOBODY_SUBSCRIBES);
        }
        own.subscribe("$app/#", 1);
        sender.publish("$app/x", 1, "m");
        assertThat(next(own)).isEqualTo("$app/x=m");
        assertThat(sender.unsubscribe("#")).containsExactly(0);
        outsider.publish("x/y", 1, "outside");

        assertThat(next(outsider)).isEqualTo("x/y=outside");
        for (Peer peer : List.of(neighbour, outsider, own, sender)) {
            peer.expectNothing();
        }
    }

    @Test
    void aClientWithoutATenantCannotReachIn() throws Exception {
        Peer own = connect(of(a, "c"));
        own.subscribe("#", 1);
        Peer outsider = connect(Peer.of(5, "outsider"));
        String inside = "$tenant/" + a + "/x";

        assertThat(outsider.subscribe(
                        Props.none(),
                        1,
                        "$tenant/#",
                        "$tenant/+/x",
                        "$share/g/" + inside,
                        "$exclusive/" + inside,
                        "raw/" + inside))
                .containsOnly(NOT_AUTHORIZED);
        for (String topic : List.of(inside, "$delayed/0/" + inside, "raw/" + inside, inside + "/p2p/c")) {
            assertThat(outsider.publish(topic, 2, "m")).as(topic).isEqualTo(NOT_AUTHORIZED);
            assertThat(code(broker.port(), Peer.of(5, "will").will(topic, "m", 1, false)))
                    .as(topic)
                    .isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(outsider.publish("p2p/c/x", 1, "m")).isEqualTo(NOBODY_SUBSCRIBES);
        assertThat(outsider.publish("p2p/outsider/" + inside, 1, "m")).isEqualTo(NOBODY_SUBSCRIBES);
        assertThat(code(broker.port(), Peer.of(5, "$tenant/" + a + "/c"))).isEqualTo(CLIENT_ID_NOT_VALID);
        assertThat(code(broker.port(), of(b, "$tenant/" + a + "/c"))).isEqualTo(CLIENT_ID_NOT_VALID);
        own.expectNothing();
    }

    @Test
    void anAdministratorsSessionShowsNothingToWhoInheritsIt() throws Exception {
        Peer admin = connect(withToken(Peer.of(5, a), "'superuser': true").resume());
        admin.subscribe("$tenant/" + a + "/#", 1);
        admin.disconnect();
        Peer sender = connect(of(a, "sender"));
        assertThat(sender.publish("x", 1, "queued")).isZero();

        Peer heir = connect(Peer.of(5, a).resume());
        sender.publish("x", 1, "live");

        assertThat(heir.sessionPresent()).isTrue();
        heir.expectNothing();
    }

    @Test
    void clientIdsAndSessionsAreTheTenantsOwn() throws Exception {
        Peer own = connect(of(a, "c").resume());
        own.subscribe("x", 1);
        Peer other = connect(of(b, "c").resume());
        assertThat(other.sessionPresent()).isFalse();
        own.disconnect();
        connect(of(a, "sender")).publish("x", 1, "queued");

        connect(of(b, "c")).expectNothing();

        assertThat(other.closedWith()).isEqualTo(TAKEN_OVER);
        assertThat(next(connect(of(a, "c").resume()))).isEqualTo("x=queued");
        assertThat(connect(of(a, "")).connAckProps().text(Props.ASSIGNED_CLIENT_ID))
                .matches("[0-9a-f]+");
    }

    @Test
    void retainedAndDelayedMessagesAndWillsStayInTheTenant() throws Exception {
        Peer sender = connect(of(a, "sender").will("will", "gone", 1, true));
        sender.retain("kept", 1, "m");
        connect(of(b, "sender")).retain("kept", 1, "");
        Peer neighbour = neighbour(broker.port());
        Peer own = connect(of(a, "c"));
        own.subscribe("#", 1);
        assertThat(next(own)).isEqualTo("kept=m");

        sender.publish("$delayed/0/later", 1, "m");
        assertThat(next(own)).isEqualTo("later=m");
        sender.close();
        assertThat(next(own)).isEqualTo("will=gone");
        connect(of(a, "sender").will("$delayed/0/old/will", "gone", 1, false)).close();
        assertThat(next(own)).isEqualTo("new/will=gone");
        connect(of(a, "sender").will("p2p/c/will", "direct", 1, false)).close();
        assertThat(next(own)).isEqualTo("will=direct");
        neighbour.expectNothing();
    }

    @Test
    void sharedGroupsAndLimitedSubscriptionsAreTheTenantsOwn() throws Exception {
        Peer own = connect(of(a, "c"));
        Peer other = connect(of(b, "c"));
        for (Peer peer : List.of(own, other)) {
            assertThat(peer.subscribe(Props.none(), 1, "$share/g/x", "$exclusive/y", "$limit/1/z"))
                    .containsOnly(1);
        }
        Peer sender = connect(of(a, "sender"));
        assertThat(sender.subscribe("$exclusive/y", 1)).isEqualTo(QUOTA_EXCEEDED);

        for (String topic : List.of("x", "x", "y", "z")) {
            sender.publish(topic, 1, "m");
            assertThat(next(own)).isEqualTo(topic + "=m");
        }
        other.expectNothing();
        assertThat(own.unsubscribe("$share/g/x", "$exclusive/y")).containsOnly(0);
        assertThat(sender.publish("x", 1, "m")).isEqualTo(NOBODY_SUBSCRIBES);
    }

    @Test
    void directMessagesRewritesAndAutoSubscriptionsUseLocalNames() throws Exception {
        Peer neighbour = neighbour(broker.port());
        Peer outsider = connect(Peer.of(5, "c"));
        Peer own = connect(of(a, "c"));
        Peer sender = connect(of(a, "sender"));
        own.subscribe("old/+", 1);

        sender.retain("p2p/c/letter", 1, "1");
        sender.publish("letter/p2p/c", 1, "2");
        sender.publish("inbox/c", 1, "3");
        sender.publish("new/x", 1, "4");
        assertThat(List.of(next(own), next(own), next(own), next(own)))
                .containsExactly("letter=1", "letter=2", "inbox/c=3", "old/x=4");
        for (Peer peer : List.of(own, neighbour, outsider)) {
            peer.subscribe("letter", 1);
        }
        assertThat(next(own)).isEqualTo("letter=1");
        neighbour.expectNothing();
        outsider.expectNothing();
        assertThat(own.unsubscribe("old/+")).containsExactly(0);
    }

    @Test
    void accessRulesSeeLocalNamesAndTheTenant() throws Exception {
        Peer ruled = connect(of(a, "ruled").resume());

        assertThat(ruled.subscribe(Props.none(), 1, "own/ruled", "named/" + a, "named/" + b, "x"))
                .containsExactly(1, 1, NOT_AUTHORIZED, NOT_AUTHORIZED);
        assertThat(ruled.publish("own/other", 1, "m")).isEqualTo(NOT_AUTHORIZED);
        ruled.disconnect();
        Peer resumed = connect(of(a, "ruled").resume());
        resumed.publish("own/ruled", 1, "m");
        assertThat(next(resumed)).as("the subscription passes its check").isEqualTo("own/ruled=m");
    }

    @Test
    void anAdministratorSeesAllAndRepliesIntoTheTenantThatAsked() throws Exception {
        Peer neighbour = neighbour(broker.port());
        Peer admin = connect(administrator());
        Peer own = connect(of(a, "c"));
        String elsewhere = "$tenant/" + b + "/reply";
        admin.subscribe("$tenant/+/request", 1);
        own.subscribe(Props.none(), 1, "request", elsewhere);

        own.publish("request", 1, "m", Props.none().text(Props.RESPONSE_TOPIC, elsewhere));
        assertThat(own.take().props().text(Props.RESPONSE_TOPIC)).isEqualTo(elsewhere);
        Peer.Delivery request = admin.take();
        assertThat(request.topic()).isEqualTo("$tenant/" + a + "/request");
        admin.publish(request.props().text(Props.RESPONSE_TOPIC), 1, "answer");
        assertThat(next(own)).isEqualTo(elsewhere + "=answer");

        admin.subscribe("$SYS/brokers/1/clients/$tenant/" + a + "/new/connected", 1);
        connect(of(a, "new"));
        assertThat(admin.take().text()).contains("$tenant/" + a + "/new");
        neighbour.expectNothing();
    }

    @Test
    void theHttpApiAndBansNameOneTenantsClient() throws Exception {
        Api api = new Api(broker);
        Peer neighbour = neighbour(broker.port());
        Peer own = connect(of(a, "c"));
        String id = "$tenant/" + a + "/c";
        String topic = "$tenant/" + a + "/x";

        api.post("/mqtt/subscribe", json("{'clientid': '" + id + "', 'topic': 'x', 'qos': 1}"));
        api.post("/mqtt/publish", json("{'topic': '" + topic + "', 'payload': 'm', 'qos': 1}"));
        assertThat(next(own)).isEqualTo("x=m");
        api.post("/mqtt/unsubscribe", json("{'clientid': '" + id + "', 'topic': '" + topic + "'}"));
        assertThat(own.publish("x", 1, "m")).isEqualTo(NOBODY_SUBSCRIBES);
        assertThat(api.get("/clients").text()).contains(id, "$tenant/" + b + "/c");

        api.call("DELETE", "/clients?clientid=" + id, null);
        assertThat(own.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
        api.post("/bans", json("{'kind': 'clientid', 'value': '" + id + "', 'duration': '1h'}"));
        assertThat(code(broker.port(), of(a, "c"))).isEqualTo(BANNED);
        neighbour.expectNothing();
    }

    @Test
    void theListenerAndAnAuthenticatedUserNameNameTheTenant() throws Exception {
        Peer device = connect(Peer.of(5, "device"), listenerPort);
        device.subscribe("x", 1);

        connect(Peer.of(5, "ada").credentials("ada@plant", "pw")).publish("x", 1, "m");

        assertThat(next(device)).isEqualTo("x=m");
        assertThat(code(listenerPort, of(a, "c"))).isEqualTo(NOT_AUTHORIZED);
        assertThat(code(broker.port(), of(a + "/x", "c"))).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void namesThatAreTooLongToMountAreRefused() throws Exception {
        Peer own = connect(of(a, "c"));
        String longest = "x".repeat(65_535);

        assertThat(own.publish(longest, 1, "m")).isEqualTo(TOPIC_INVALID);
        assertThat(own.publish("x", 1, "m", Props.none().text(Props.RESPONSE_TOPIC, longest)))
                .isEqualTo(TOPIC_INVALID);
        assertThat(own.subscribe(longest, 1)).isEqualTo(FILTER_INVALID);
        assertThat(code(broker.port(), of(a, "will").will(longest, "m", 1, false)))
                .isEqualTo(TOPIC_INVALID);
    }

    @Test
    void quotasAndLimitsApplyToOneTenant() throws Exception {
        connect(of("small", "offline").resume()).disconnect();
        connect(of("small", "c"));
        assertThat(code(broker.port(), of("small", "third"))).isEqualTo(QUOTA_EXCEEDED);
        Peer small = connect(of("small", "c"));
        Peer other = connect(withToken(Peer.of(5, "c"), "'tenant': '" + a + "', 'mqtt_limits': {'max_inflight': 7}"));
        assertThat(small.connAckProps().number(Props.RECEIVE_MAXIMUM)).isEqualTo(3);
        assertThat(other.connAckProps().number(Props.RECEIVE_MAXIMUM)).isEqualTo(7);
        connect(of("small", "offline")).disconnect();
        until("the ended session frees its place", () -> code(broker.port(), of("small", "third")) == 0);

        other.retain("first", 1, "m");
        small.retain("first", 1, "old");
        small.retain("first", 1, "replaced");
        assertThat(small.retain("second", 1, "one too many")).isEqualTo(QUOTA_EXCEEDED);
        small.subscribe("#", 1);
        assertThat(next(small)).isEqualTo("first=replaced");
        small.expectNothing();
        small.unsubscribe("#");
        small.retain("first", 1, "");
        small.retain("second", 1, "m");
        small.subscribe("#", 1);
        assertThat(next(small)).isEqualTo("second=m");

        Api api = new Api(broker);
        assertThat(api.get("/tenants?limit=1000").text())
                .containsPattern("\"tenant\":\"small\"[^}]*\"retained_messages\":1,[^}]*\"max_retained_bytes\":2048,");
        assertThat(api.get("/metrics/prometheus").text())
                .contains("rmqtt_tenant_retained_messages{node=\"1\",tenant=\"small\"} 1");
        api.await("/alarms", answer -> answer.text().contains("max_retained_messages is reached"));
        for (int i = 0; i < 10; i++) {
            connect(of("slow", "c" + i)).publish("x", 1, "one each");
        }
        api.await("/metrics/1", answer -> answer.text().matches("(?s).*\"client.throttled\":[1-9].*"));
    }

    /** Sends a retained message to a local topic of tenant a. A will is published when its connection is closed. False if it is refused. */
    private boolean send(Entry entry, String topic) throws Exception {
        String id = "sender" + peers.size();
        switch (entry) {
            case TRUSTED_HTTP_API, TRUSTED_DELAYED_HTTP_API -> {
                String mounted = entry.prefix + "$tenant/" + a + "/" + topic;
                return new Api(broker)
                                .post(
                                        "/mqtt/publish",
                                        json("{'topic': '" + mounted + "', 'payload': 'm', 'retain': true}"))
                                .status()
                        == 200;
            }
            case TRUSTED_REPUBLISH -> connect(of(a, id)).publish(entry.prefix + topic, 1, "m");
            case TRUSTED_INGRESS_BRIDGE -> connect(Peer.of(5, id)).publish(a + "/" + topic, 1, "m");
            default -> {
                if (!entry.isWill()) {
                    return publish(entry, connect(of(a, id)), topic) < 0x80;
                }
                withWills.add(connect(of(a, id).will(entry.prefix + topic, "m", 1, true)));
            }
        }
        return true;
    }

    private static int publish(Entry entry, Peer client, String topic) throws IOException {
        if (entry != Entry.ALIAS) {
            return client.retain(entry.prefix + topic, 1, "m");
        }
        // an empty retained message defines the alias, and uses no quota
        client.sendPublish(1, topic, 0, Props.none().number(Props.TOPIC_ALIAS, 1), "");
        client.sendPublish(3, "", 1, Props.none().number(Props.TOPIC_ALIAS, 1), "m");
        return client.awaitAck(4, 1);
    }

    /** Checks the reason code that a client gets, and that the API predicts it for the client's session. */
    private void assertRefused(Entry entry, Peer.Setup client, String id, String topic, int reason) throws Exception {
        Peer peer = connect(client);
        assertThat(explain("'clientid': '" + id + "'", "publish", entry.prefix + topic))
                .as(topic)
                .isFalse();
        assertThat(
                        entry.isWill()
                                ? code(broker.port(), client.will(entry.prefix + topic, "m", 1, true))
                                : publish(entry, peer, topic))
                .as(topic)
                .isEqualTo(reason);
    }

    private static boolean explain(String client, String action, String topic) throws Exception {
        return new Api(broker)
                .post("/acl/check", json("{" + client + ", 'action': '" + action + "', 'topic': '" + topic + "'}"))
                .object()
                .get("allowed")
                .getAsBoolean();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "TRUSTED_.*")
    void rulesReservedTopicsAndLevelsHoldOnEveryPathOfAClient(Entry entry) throws Exception {
        Peer observer = connect(of(a, "observer"));
        observer.subscribe("in/x/#", 1);
        String id = "$tenant/" + a + "/c";

        assertRefused(entry, of(a, "c"), id, "in/denied", NOT_AUTHORIZED);
        assertRefused(entry, of(a, "c"), id, "in/x/3/4/5/6/7/8/9", TOPIC_INVALID);
        if (!entry.prefix.startsWith("p2p/")) {
            // with a tenant's topic, p2p is an ordinary topic
            assertRefused(entry, Peer.of(5, a), a, "$tenant/" + a + "/in/x", NOT_AUTHORIZED);
        }
        observer.expectNothing();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "TRUSTED_.*")
    void rulesDoNotApplyToTrustedPublishers(Entry entry) throws Exception {
        Peer admin = connect(administrator());
        admin.subscribe("$tenant/" + a + "/in/#", 1);

        send(entry, "in/denied");

        assertThat(next(admin)).isEqualTo("$tenant/" + a + "/in/denied=m");
    }

    /** A client of tenant a, which has room for one more retained message. */
    private Peer observerNearTheQuota() throws Exception {
        Peer observer = connect(of(a, "observer"));
        observer.retain("first", 1, "m");
        observer.retain("second", 1, "m");
        return observer;
    }

    @ParameterizedTest
    @EnumSource
    void theRetainedQuotaHoldsOnEveryPath(Entry entry) throws Exception {
        Peer observer = observerNearTheQuota();
        observer.subscribe("in/+/ok", 1);

        assertThat(send(entry, "in/1/ok")).isTrue();
        // the quota cannot refuse what is published later or by a bridge, and then only does not retain it
        List<String> accepted = send(entry, "in/2/ok") ? List.of("in/1/ok=m", "in/2/ok=m") : List.of("in/1/ok=m");
        for (Peer peer : withWills) {
            peer.close();
        }

        List<String> delivered = new ArrayList<>();
        while (delivered.size() < accepted.size()) {
            delivered.add(nextWithPayload(observer));
        }
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(accepted);
        observer.subscribe("in/+/ok", 1);
        assertThat(nextWithPayload(observer)).isEqualTo(delivered.get(0));
        observer.expectNothing();
    }

    private static String nextWithPayload(Peer peer) throws Exception {
        String message = next(peer);
        return message.endsWith("=") ? nextWithPayload(peer) : message;
    }

    @Test
    void theRetainedQuotaHoldsForSparkplugCertificates() throws Exception {
        Peer observer = observerNearTheQuota();
        observer.subscribe("$sparkplug/#", 1);
        for (String node : List.of("n1", "n2")) {
            observer.publish("spBv1.0/g/NBIRTH/" + node, 0, "m");
            assertThat(next(observer)).endsWith(node + "=m");
        }

        observer.subscribe("$sparkplug/#", 1);
        assertThat(next(observer)).endsWith("n1=m");
        observer.expectNothing();
    }

    @Test
    void theContentOfAMessageCannotLeadABridgeIntoAReservedTopic() throws Exception {
        Peer admin = connect(administrator());
        admin.subscribe(Props.none(), 1, "dead", "last", "$tenant/" + b + "/#", "$SYS/forged");
        Peer outsider = connect(Peer.of(5, "outsider"));

        connect(of(a, "c")).publish("to/" + b, 1, "republished");
        assertThat(next(admin)).isEqualTo("dead=republished");
        outsider.publish("plain/$tenant/" + b + "/x", 1, "mapped");
        assertThat(next(admin)).isEqualTo("dead=mapped");
        outsider.publish("plain/$SYS/forged", 1, "forged");
        assertThat(next(admin)).isEqualTo("dead=forged");
        outsider.publish("plain/raw/$tenant/" + b + "/x", 1, "rewritten");
        outsider.publish("plain/last", 1, "m");
        assertThat(next(admin)).isEqualTo("last=m");
    }

    @ParameterizedTest
    @CsvSource({"in/denied, false", "in/open, true"})
    void explainGivesTheRealVerdictForEveryFormOfClientAndTopic(String topic, boolean isAllowed) throws Exception {
        Peer own = connect(of(a, "q"));
        assertThat(own.publish(topic, 1, "m") != NOT_AUTHORIZED).isEqualTo(isAllowed);
        assertThat(own.subscribe(topic, 1) != NOT_AUTHORIZED).isEqualTo(isAllowed);
        String root = "$tenant/" + a + "/";

        for (String client : List.of(
                "'clientid': '" + root + "q'",
                "'clientid': '" + root + "absent'",
                "'clientid': '" + root + "q', 'ipaddr': '10.0.0.1'",
                "'clientid': 'q', 'username': 'ada@" + a + "'")) {
            for (String form : List.of("", root, "raw/", root + "raw/")) {
                for (String asked : List.of("publish ", "publish $delayed/5/", "subscribe ", "subscribe $share/g/")) {
                    String[] words = (asked + form + topic).split(" ", 2);
                    assertThat(explain(client, words[0], words[1]))
                            .as("%s: %s%s", client, asked, form)
                            .isEqualTo(isAllowed);
                }
            }
            assertThat(explain(client, "publish", "$tenant/" + b + "/" + topic)).isFalse();
            assertThat(explain(client, "subscribe", "$tenant/+/" + topic)).isFalse();
        }
        assertThat(explain("'clientid': 'q'", "subscribe", root + topic)).isFalse();
        for (String form : List.of("", root, "raw/", "$delayed/5/", "$tenant/" + a + "$/$delayed/5/")) {
            assertThat(new Api(broker)
                            .get("/topics/explain?clientid=" + root + "q&topic=" + form + topic)
                            .text())
                    .as(form)
                    .contains(json("'topic':'" + root + topic + "','access':{'allowed':" + isAllowed));
        }
    }

    @Test
    void tenantsStayApartWhileThePluginChangesOrIsGone(@TempDir Path place) throws Exception {
        try (BrokerProcess node = setup(place)
                .plugin(PLUGIN, "attribute = 'tenant'")
                .plugin("rmqtt-message-storage", "")
                .start()) {
            Api api = new Api(node);
            int port = node.port();
            assertThat(code(port, Peer.of(5, "anonymous"))).isEqualTo(NOT_AUTHORIZED);
            Peer own = connect(of(a, "c").resume(), port);
            Peer sender = connect(of(a, "sender"), port);
            sender.publish("x", 1, "stored", Props.none().number(Props.MESSAGE_EXPIRY, 600));
            Peer neighbour = neighbour(port);
            own.subscribe("x", 1);
            assertThat(next(own)).isEqualTo("x=stored");

            api.call("PUT", "/plugins/1/" + PLUGIN + "/unload", null);
            assertThat(code(port, of(a, "late"))).isEqualTo(UNAVAILABLE);
            assertThat(code(port, Peer.of(5, "anonymous"))).isEqualTo(UNAVAILABLE);
            assertThat(api.get("/health/ready").status()).isEqualTo(503);
            api.await("/alarms", answer -> answer.text().contains(PLUGIN + " is stopped: every CONNECT is refused"));
            sender.publish("x", 1, "stopped");
            assertThat(next(own)).isEqualTo("x=stopped");
            int mark = node.mark();
            api.call("PUT", "/plugins/1/" + PLUGIN + "/load", null);
            node.awaitLine(mark, line -> line.contains("Applied the settings of " + PLUGIN));

            Console console = Console.of(node);
            until("the console is open", () -> console.get("/bundles.json").statusCode() == 200);
            mark = node.mark();
            console.post("/bundles/org.rmqtt.tenants", Map.of("action", "update"));
            node.awaitLine(mark, line -> line.contains("Applied the settings of " + PLUGIN));
            assertThat(code(port, of(a, "late"))).isZero();
            sender.publish("x", 1, "updated");
            assertThat(next(own)).isEqualTo("x=updated");

            node.plugin(PLUGIN, "attribute = 'tenant'\n[[tenants]]\nname = 'a/b'");
            node.awaitLine(line -> line.contains(PLUGIN + ".toml:3: tenants.0.name = a/b: a tenant's name must"));
            node.plugin(PLUGIN, "max_sessions = 100");
            node.awaitLine(line -> line.contains("stays active: rmqtt-tenants: no source of tenants"));
            own.disconnect();
            sender.retain("x", 1, "persisted");
            neighbour.expectNothing();
            node.secure(PLUGIN, "attribute = 'user'\nallow_without_tenant = true");
            assertThat(sender.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
        }
        try (BrokerProcess node = setup(place).start()) {
            node.awaitLine(line -> line.contains("WARN") && line.contains(PLUGIN + " was unloaded or removed"));
            Peer outsider = connect(of(a, "c").resume(), node.port());
            assertThat(outsider.sessionPresent()).isFalse();
            assertThat(outsider.subscribe(Props.none(), 1, "x", "$tenant/#")).containsExactly(1, NOT_AUTHORIZED);
            outsider.expectNothing();

            node.plugin(PLUGIN, "attribute = 'tenant'");
            node.edit("\"rmqtt-auth-jwt\"", "\"rmqtt-auth-jwt\", \"" + PLUGIN + "\"");
            assertThat(outsider.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            assertThat(next(connect(of(a, "c").resume(), node.port()))).isEqualTo("x=persisted");
        }
    }
}
