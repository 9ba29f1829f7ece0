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
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    private static BrokerProcess.Builder setup(Path place) {
        return BrokerProcess.in(place)
                .key("node.loops", "1")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-auth-jwt", "hmac_secret = '" + SECRET + "'");
    }

    @BeforeAll
    static void start() throws IOException {
        listenerPort = BrokerProcess.freePort();
        broker = setup(directory)
                .key("listener.tcp.external.delayed_publish", "true")
                .key("listener.tcp.external.limit_subscription", "true")
                .key("listener.tcp.plant.addr", "'127.0.0.1:" + listenerPort + "'")
                .key("listener.tcp.plant.allow_anonymous", "true")
                .plugin(
                        PLUGIN,
                        """
                        attribute = "tenant"
                        username_separator = "@"
                        allow_without_tenant = true

                        [[tenants]]
                        name = "plant"
                        listeners = ["tcp.plant"]

                        [[tenants]]
                        name = "small"
                        max_sessions = 2
                        max_retained_messages = 1
                        client_limits.max_inflight = 3

                        [[tenants]]
                        name = "slow"
                        max_publishes_per_second = 1
                        """)
                .plugin(
                        "rmqtt-acl",
                        """
                        disconnect_if_pub_rejected = false
                        rules = [
                            ["allow", { user = "ada@plant", password = "pw" }, "connect"],
                            ["allow", "all", "pubsub", ["own/%c", "named/${attr.rmqtt.tenant}"]],
                            ["deny", { clientid = "ruled" }, "pubsub", ["#"]],
                            ["allow", "all"],
                        ]""")
                .plugin(
                        "rmqtt-topic-rewrite",
                        """
                        rules = [
                            { action = "all", source_topic_filter = "old/#", dest_topic = "new/$1", regex = "^old/(.+)$" },
                            { action = "all", source_topic_filter = "raw/#", dest_topic = "$1", regex = "^raw/(.+)$" },
                        ]""")
                .plugin("rmqtt-auto-subscription", "subscribes = [{ topic_filter = 'inbox/${clientid}', qos = 1 }]")
                .plugin("rmqtt-p2p-messaging", "mode = 'both'")
                .plugin("rmqtt-sys-topic", "")
                .start();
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
        small.retain("second", 1, "one too many");
        small.subscribe("#", 1);
        assertThat(next(small)).isEqualTo("first=replaced");
        small.expectNothing();
        small.unsubscribe("#");
        small.retain("first", 1, "");
        small.retain("second", 1, "m");
        small.subscribe("#", 1);
        assertThat(next(small)).isEqualTo("second=m");

        Api api = new Api(broker);
        for (int i = 0; i < 10; i++) {
            connect(of("slow", "c" + i)).publish("x", 1, "one each");
        }
        api.await("/metrics/1", answer -> answer.text().matches("(?s).*\"client.throttled\":[1-9].*"));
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
            node.awaitLine(line -> line.contains("previous settings remain in effect: no source of tenants"));
            own.disconnect();
            sender.retain("x", 1, "persisted");
            neighbour.expectNothing();
            node.secure(PLUGIN, "attribute = 'user'\nallow_without_tenant = true");
            assertThat(sender.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
        }
        try (BrokerProcess node = setup(place).start()) {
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
