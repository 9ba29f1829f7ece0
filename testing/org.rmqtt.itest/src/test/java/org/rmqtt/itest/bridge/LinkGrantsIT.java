package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.await;
import static org.rmqtt.itest.bridge.SiteLinks.awaitRoute;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** The grant as the boundary of a link. Links dial a listener with strict limits for devices. The link "raw" is a plain MQTT client. */
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LinkGrantsIT {

    private static final int IMPLEMENTATION_SPECIFIC_ERROR = 0x83;
    private static final int BAD_PASSWORD = 0x86;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int BANNED = 0x8A;
    private static final int ADMINISTRATIVE_ACTION = 0x98;
    private static final int PUBREL = 6;
    private static final int PUBCOMP = 7;

    private static Bridged hub;
    private static Bridged site;
    private static int strictPort;

    private static String grant(String name, String secret, String keys) throws Exception {
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
        return "[[grants]]\nname = '%s'\nsecret_hash = 'sha256:%s'\n%s\n"
                .formatted(name, hash, keys.replace("; ", "\n"));
    }

    private static String grants(String raw) throws Exception {
        return grant("seven", "7", "prefix = 'plants/7/'; in = ['sensors/#']; out = ['commands/#']; linger = '0'")
                + grant("all", "a", "out = ['#']")
                + grant("idle", "i", "out = ['idle/#']")
                + SiteLinks.grant("named", "'named/#'", "")
                + raw;
    }

    private static String raw(String secret, String out) throws Exception {
        return grant("raw", secret, "in = ['up/#', 'p2p/#']; out = ['" + out + "']; linger = '0'");
    }

    private static String links(String keysOfSeven) {
        String link = "[[links]]; server = '127.0.0.1:" + strictPort + "'; reconnect_interval = '300ms'; ";
        return (link + "name = 'all'; password = 'a'; in = ['#']; " + link + "name = 'seven'; password = '7'; "
                        + keysOfSeven)
                .replace("; ", "\n");
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        strictPort = BrokerProcess.freePort();
        hub = new Bridged(directory.resolve("hub"));
        hub.builder()
                .key("listener.tcp.strict.addr", "'127.0.0.1:" + strictPort + "'")
                .key("listener.tcp.strict.allow_anonymous", "false")
                .key("listener.tcp.strict.session_takeover", "'refuse'")
                .key("listener.tcp.strict.max_publishes_per_second", "1")
                .key("listener.tcp.strict.max_clientid_len", "23")
                .key("listener.tcp.strict.delayed_publish", "true")
                .plugin("rmqtt-acl", """
                        rules = [
                            ['allow', {user = 'named', password = 'any'}, 'connect'],
                            ['allow', {user = 'admin'}, 'pubsub', ['#']],
                            ['deny', 'all', 'publish', ['up/private']],
                            ['deny', 'all', 'subscribe', [{eq = '#'}]],
                            ['allow', 'all'],
                        ]
                        """)
                .plugin("rmqtt-auto-subscription", "subscribes = [{topic_filter = 'down/a/news', qos = 1}]")
                .plugin("rmqtt-p2p-messaging", "")
                .plugin(
                        "rmqtt-topic-rewrite",
                        "rules = [{action = 'publish', source_topic_filter = 'up/old', dest_topic = 'doors/open'}]")
                .plugin("rmqtt-ban", "failed_logins = '20,1h'")
                .plugin(PLUGIN, grants(raw("r", "down/#")));
        hub.start();
        site = new Bridged(directory.resolve("site"));
        site.builder().plugin(PLUGIN, links("in = ['commands/#']; out = ['sensors/#']"));
        site.start();
    }

    @AfterAll
    static void stop() {
        List.of(site, hub).forEach(Bridged::close);
    }

    private static Peer.Setup asRaw(String secret) {
        return SiteLinks.dialer("$link/raw").resume().credentials("admin", secret);
    }

    @Test
    @Order(1)
    void aSiteWithASecretHasItsTopicsBelowThePrefixAndNoRateLimit() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(hub.port());
                Peer machine = Peer.of(5, "machine").connect(site.port())) {
            office.subscribe("plants/+/sensors/#", 1);
            machine.subscribe("commands/#", 1);
            awaitRoute(site.api, "seven", "sensors/1", true);
            awaitRoute(hub.api, "seven", "plants/7/commands/1", true);
            for (int i = 0; i < 200; i++) {
                machine.publish("sensors/1", 1, "", Props.none().text(Props.RESPONSE_TOPIC, "commands/1"));
                Peer.Delivery request = office.take();
                assertThat(request.topic()).isEqualTo("plants/7/sensors/1");
                assertThat(request.props().text(Props.RESPONSE_TOPIC)).isEqualTo("plants/7/commands/1");
            }
            office.publish("plants/8/commands/1", 1, "foreign");
            office.publish("plants/7/commands/1", 1, "response");
            assertThat(machine.take())
                    .matches(got ->
                            got.topic().equals("commands/1") && got.text().equals("response"));
        }
    }

    @Test
    @Order(2)
    void theSitesOwnTopicsBoundWhatWasQueuedOnEitherSide() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(hub.port());
                Peer machine = Peer.of(5, "machine").connect(site.port())) {
            office.subscribe("plants/7/sensors/#", 1);
            machine.subscribe("commands/#", 1);
            awaitRoute(site.api, "seven", "sensors/1", true);
            awaitRoute(hub.api, "seven", "plants/7/commands/1", true);
            site.process.plugin(PLUGIN, links("in = ['commands/#']; out = ['sensors/#']; paused = true"));
            await(site.api, "seven", "state", "paused");
            for (int i = 1; i <= 2; i++) {
                machine.publish("sensors/" + i, 1, "");
                office.publish("plants/7/commands/" + i, 1, "");
            }
            site.process.plugin(PLUGIN, links("in = ['commands/2']; out = ['sensors/2']"));

            assertThat(office.take().topic()).isEqualTo("plants/7/sensors/2");
            assertThat(machine.take().topic()).isEqualTo("commands/2");
            await(site.api, "seven", row -> row.get("filtered").getAsLong() > 0);
        }
    }

    @Test
    @Order(3)
    void aGrantOfAllTopicsWorksWithARuleAgainstTheirFilter() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(hub.port());
                Peer reader = Peer.of(5, "reader").connect(site.port())) {
            assertThat(office.subscribe("#", 1)).isEqualTo(NOT_AUTHORIZED);
            reader.subscribe("#", 1);
            awaitRoute(hub.api, "all", "any", true);
            office.publish("any", 1, "x");
            assertThat(reader.take().topic()).isEqualTo("any");
        }
    }

    @Test
    @Order(4)
    void noDetourLeadsOutOfTheGrantAndTheUserNameGivesNothing() throws Exception {
        assertThat(asRaw("7").refused(strictPort).at(1)).isEqualTo(BAD_PASSWORD);
        assertThat(Peer.of(5, "device")
                        .credentials("raw", "r")
                        .refused(strictPort)
                        .at(1))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(asRaw("r")
                        .will("doors/open", "", 0, false)
                        .refused(strictPort)
                        .at(1))
                .isEqualTo(NOT_AUTHORIZED);
        try (Peer office = Peer.of(5, "office").connect(hub.port());
                Peer link = asRaw("r").connect(strictPort)) {
            office.subscribe("doors/#", 1);
            office.subscribe("up/#", 1);
            for (String topic :
                    List.of("doors/open", "$delayed/1/doors/open", "up/old", "p2p/office/doors/open", "up/private")) {
                assertThat(link.publish(topic, 1, "")).as(topic).isEqualTo(NOT_AUTHORIZED);
            }
            link.publish("up/1", 1, "");
            assertThat(office.take().topic()).isEqualTo("up/1");

            assertThat(link.subscribe("payroll/#", 1)).isEqualTo(NOT_AUTHORIZED);
            link.subscribe("down/b/1", 1);
            office.publish("down/a/news", 0, "for an auto-subscription");
            office.publish("down/b/1", 1, "");
            assertThat(link.take().topic()).isEqualTo("down/b/1");
            link.disconnect();
        }
    }

    @Test
    @Order(5)
    void aNarrowedGrantWithholdsWhatWasInFlightAndANewSecretKeepsTheQueue() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(hub.port())) {
            int inFlight;
            try (Peer link = asRaw("r").connect(strictPort)) {
                link.subscribe("down/#", 2);
                office.publish("down/b/1", 2, "in flight");
                inFlight = link.receive().id();
                hub.process.plugin(PLUGIN, grants(raw("s", "down/a/#")));
                assertThat(link.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            }
            office.publish("down/b/1", 1, "queued");
            office.publish("down/a/1", 1, "granted");
            assertThat(asRaw("r").refused(strictPort).at(1)).isEqualTo(BAD_PASSWORD);
            // a site with an old protocol does not get the queue, and its Clean Start does not discard it
            assertThat(Peer.of(5, "$link/raw")
                            .credentials("admin", "s")
                            .refused(strictPort)
                            .at(1))
                    .isEqualTo(IMPLEMENTATION_SPECIFIC_ERROR);
            try (Peer link = asRaw("s").connect(strictPort)) {
                assertThat(link.await(PUBREL).shortAt(0)).isEqualTo(inFlight);
                link.ack(PUBCOMP, inFlight, 0);
                assertThat(link.take().text()).isEqualTo("granted");
                await(hub.api, "raw", row -> row.get("dropped").getAsLong() > 0);

                hub.process.plugin(PLUGIN, grants(""));
                assertThat(link.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            }
        }
    }

    @Test
    @Order(6)
    void onlyAManualBanOrAStoppedPluginKeepsALinkOut() throws Exception {
        Peer.Setup bySecret = SiteLinks.dialer("$link/idle/1").credentials("", "i");
        Peer.Setup byUser = SiteLinks.dialer("$link/named").credentials("named", "any");
        try (Peer control = bySecret.connect(strictPort)) {
            for (int i = 0; i < 20; i++) {
                Peer.of(5, "device").refused(strictPort);
            }
            Bridged.await(hub.api, "/bans", answer -> answer.text().contains("failed_logins"));
            assertThat(Peer.of(5, "device").refused(hub.port()).at(1)).isEqualTo(BANNED);
            control.ping();
        }
        bySecret.connect(strictPort).close();
        try (Peer link = byUser.connect(hub.port())) {
            hub.api.post("/bans", "{\"kind\": \"username\", \"value\": \"named\", \"duration\": \"1h\"}");
            assertThat(link.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            assertThat(byUser.refused(hub.port()).at(1)).isEqualTo(BANNED);
        }
        try (Peer control = bySecret.connect(strictPort)) {
            hub.api.call("PUT", "/plugins/1/rmqtt-link/unload", null);
            assertThat(control.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
        }
    }
}
