package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.test.support.RawClient;

/** Configuration of a running broker: edits of files, wrong edits, changes in the console that go back into the files. The tests share a broker. */
@Tag("long")
class ConfigIT {
    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static String configuration;

    private final List<RawClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerProcess.in(directory)
                .key("plugins.default_startups", "[\"rmqtt-retainer\"]")
                .key("mqtt.max_sessions", "0 # none")
                .start();
        configuration = Files.readString(broker.config());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void restore() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        broker.configure(configuration);
    }

    /** A client that is there until the test ends. */
    private RawClient connect(int port, String id) throws IOException {
        RawClient client = RawClient.connect3(port, id, true);
        clients.add(client);
        return client;
    }

    /** The sessions of the test before may be about to end. */
    private void connectWhenThereIsRoom(String id) throws IOException {
        until(
                "the first client is accepted",
                () -> {
                    RawClient client = new RawClient(broker.port());
                    clients.add(client);
                    client.send(0x10, RawClient.connectBody5(id, true));
                    return client.expect(2).at(1);
                },
                reason -> reason == 0);
    }

    private void append(String line) throws IOException {
        Files.writeString(broker.config(), Files.readString(broker.config()) + line + "\n");
    }

    @Test
    void aListenerIsAddedChangedAndRemovedWithoutTouchingTheOthers() throws Exception {
        RawClient witness = connect(broker.port(), "witness");
        int port = BrokerProcess.freePort();
        int mark = broker.mark();
        append("listener.tcp.second.addr = \"127.0.0.1:" + port + "\"\nlistener.tcp.second.allow_anonymous = true");
        broker.awaitLine(mark, line -> line.contains("Listener tcp.second listening on 127.0.0.1:" + port));
        RawClient second = connect(port, "second");

        int other = BrokerProcess.freePort();
        mark = broker.mark();
        broker.edit("127.0.0.1:" + port, "127.0.0.1:" + other);
        broker.awaitLine(mark, line -> line.contains("Listener tcp.second listening on 127.0.0.1:" + other));
        // the new socket is open before the old one is closed
        broker.awaitLine(mark, line -> line.contains("Listener tcp.second reconfigured"));
        connect(other, "third").expectNothing();
        assertThatThrownBy(() -> new RawClient(port)).isInstanceOf(ConnectException.class);
        second.expectNothing();

        mark = broker.mark();
        String text = Files.readString(broker.config());
        Files.writeString(broker.config(), text.substring(0, text.indexOf("listener.tcp.second")));
        broker.awaitLine(mark, line -> line.contains("Listener tcp.second closed"));
        assertThatThrownBy(() -> new RawClient(other)).isInstanceOf(ConnectException.class);
        witness.expectNothing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "tls", "ws", "wss"})
    void aListenerOfEveryKindComesAndGoes(String kind) throws Exception {
        int port = BrokerProcess.freePort();
        String before = Files.readString(broker.config());
        X509Bundle certificate = Certificates.AUTHORITY.server();
        int mark = broker.mark();
        String name = "listener." + kind + ".extra.";
        append(name + "addr = \"127.0.0.1:" + port + "\"\n"
                + name + "cert = \"" + certificate.toTempCertChainPem() + "\"\n"
                + name + "key = \"" + certificate.toTempPrivateKeyPem() + "\"");
        broker.awaitLine(mark, line -> line.contains("Listener " + kind + ".extra listening on 127.0.0.1:" + port));
        new RawClient(port).close();
        mark = broker.mark();
        Files.writeString(broker.config(), before);
        broker.awaitLine(mark, line -> line.contains("Listener " + kind + ".extra closed"));
        assertThatThrownBy(() -> new RawClient(port)).isInstanceOf(ConnectException.class);
    }

    @Test
    void anEditTakesEffectForNewConnections() throws Exception {
        RawClient before = connect(broker.port(), "before");
        int mark = broker.mark();
        append("listener.tcp.external.max_qos_allowed = 1");
        broker.awaitLine(mark, line -> line.contains("Listener tcp.external reconfigured"));
        try (RawClient client = new RawClient(broker.port())) {
            client.send(0x10, RawClient.connectBody5("after", true));
            RawClient.Packet connAck = client.expectConnAck(0);
            assertThat(connAck.body()).as("maximum QoS 1 is announced").containsSequence(0x24, 1);
        }
        before.expectNothing();
    }

    @Test
    void aWrongEditIsReportedWithItsLineAndChangesNothing() throws Exception {
        int mark = broker.mark();
        append("listener.tcp.external.max_inflight = \"many\"");
        broker.awaitLine(mark, line -> line.contains("rmqtt.toml:7: listener.tcp.external.max_inflight = many"));
        broker.awaitLine(mark, line -> line.contains("Configuration change rejected"));
        connect(broker.port(), "c").expectNothing();

        mark = broker.mark();
        Files.writeString(broker.config(), "this is [ no TOML");
        broker.awaitLine(mark, line -> line.contains("Configuration change rejected"));
        connect(broker.port(), "d").expectNothing();
    }

    @Test
    void anUnknownKeyOfAListenerIsRejectedWithTheNearestKnownOne() throws Exception {
        int mark = broker.mark();
        append("listener.tcp.external.max_inflihgt = 7");
        broker.awaitLine(
                mark,
                line -> line.contains("ERROR") && line.contains("did you mean listener.tcp.external.max_inflight?"));
        broker.awaitLine(mark, line -> line.contains("Configuration change rejected"));
    }

    @Test
    void aChangeInTheConsoleGoesIntoTheFileAndItsCommentsStay() throws Exception {
        Console console = Console.of(broker);
        int mark = broker.mark();
        assertThat(console.configure("org.rmqtt.mqtt", "max_sessions", "1").statusCode())
                .isLessThan(400);
        broker.awaitLine(mark, line -> line.contains("mqtt.max_sessions = 1 at run time; persisted"));
        assertThat(Files.readString(broker.config()))
                .contains("# a configuration of a test")
                .contains("mqtt.max_sessions = 1 # none");
        connectWhenThereIsRoom("one");
        try (RawClient two = new RawClient(broker.port())) {
            two.send(0x10, RawClient.connectBody5("two", true));
            two.expectConnAck(0x97);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    org.rmqtt.cluster.raft | worker_threads | many | worker_threads = many
                    org.rmqtt.retainer | max_retained_messages | <b>ü | max_retained_messages = &lt;b&gt;ü
                    org.rmqtt.mqtt | max_sessions | -1 | max_sessions = -1
                    org.rmqtt.session.storage | storage.redis.url | ftp://u:hush@127.0.0.1 | storage.redis.url
                    org.rmqtt.transport.listener~tcp.external | addr | 127.0.0.1:HTTP | failed to bind
                    org.rmqtt.transport.listener~tcp.external | kind | ws | kind is read-only
                    """)
    void theConsoleShowsWhyItRejectsAForm(String pid, String key, String value, String reason) throws Exception {
        String before = Files.readString(broker.config());
        int mark = broker.mark();

        HttpResponse<String> response =
                Console.of(broker).configure(pid, key, value.replace("HTTP", String.valueOf(broker.httpPort())));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("Not saved: ", reason).doesNotContain("<b>", "<html", "hush");
        assertThat(broker.config()).hasContent(before);
        broker.awaitLine(mark, line -> line.endsWith("pid=" + pid + " rejected by admin"));
    }

    @Test
    void theConsoleValidatesTheFormOfANewListener() throws Exception {
        Map<String, String> form = Map.of(
                "apply", "true",
                "pid", "__Temporary PID replaced by real PID upon save__",
                "factoryPid", "org.rmqtt.transport.listener",
                "propertylist", "max_inflight",
                "max_inflight", "many");

        assertThat(Console.of(broker).post("/configMgr/new", form).body()).contains("Not saved: max_inflight = many");
    }

    @Test
    void theEmptyListsAndHiddenDefaultsOfAFormAreNoChanges() throws Exception {
        Console console = Console.of(broker);
        int mark = broker.mark();

        console.post(
                "/configMgr/org.rmqtt.transport.listener~tcp.external",
                Map.of(
                        "apply", "update",
                        "propertylist", "trusted_proxies,max_inflight",
                        "trusted_proxies", "",
                        "max_inflight", "9"));

        broker.awaitLine(mark, line -> line.endsWith("tcp.external changed=max_inflight by admin"));
        broker.awaitLine(mark, line -> line.contains("max_inflight = 9 at run time; persisted"));
        broker.awaitLine(mark, line -> line.contains("Listener tcp.external reconfigured"));
        assertThat(console.configure("org.rmqtt.message.storage", "storage.redis.url", "***")
                        .statusCode())
                .isLessThan(400);
    }

    @Test
    void anEmptiedFileKeepsListenersOpenUntilItIsFilled() throws Exception {
        RawClient witness = connect(broker.port(), "witness");
        String text = Files.readString(broker.config());
        int mark = broker.mark();
        Files.writeString(broker.config(), "");
        broker.awaitLine(mark, line -> line.contains("WARN") && line.contains("rmqtt.toml is now empty"));
        connect(broker.port(), "c").expectNothing();
        Files.writeString(broker.config(), text + "mqtt.delayed_publish_max = 7\n");
        broker.awaitLine(mark, line -> line.contains("Configuration reloaded after a file change"));
        assertThat(broker.output()).doesNotContain("Listener tcp.external closed");
        witness.expectNothing();
    }

    @Test
    void aValueGoesBackIntoTheFileAsItWasSavedWithItsModeAndItsLink() throws Exception {
        Charset utf16 = StandardCharsets.UTF_16LE;
        String text = "\uFEFF" + Files.readString(broker.config()).replace("\n", "\r\n");
        Path file = Files.write(directory.resolve("mine.toml"), text.getBytes(utf16));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        int mark = broker.mark();
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        Files.move(link, broker.config(), StandardCopyOption.REPLACE_EXISTING);
        broker.awaitLine(mark, line -> line.contains("Configuration reloaded after a file change"));
        Console.of(broker).configure("org.rmqtt.mqtt", "max_sessions", "3");
        broker.awaitLine(mark, line -> line.contains("mqtt.max_sessions = 3 at run time; persisted"));
        assertThat(new String(Files.readAllBytes(file), utf16)).isEqualTo(text.replace("= 0 #", "= 3 #"));
        assertThat(broker.config()).isSymbolicLink();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void aChangeOfAPluginGoesIntoItsFile() throws Exception {
        Console console = Console.of(broker);
        int mark = broker.mark();
        console.configure("org.rmqtt.retainer", "max_retained_messages", "1");
        broker.awaitLine(mark, line -> line.contains("max_retained_messages = 1 at run time; persisted"));
        assertThat(directory.resolve("config/plugins/rmqtt-retainer.toml")).hasContent("max_retained_messages = 1\n");
    }

    @Test
    void theConsoleAcceptsTheGeneratedTokenAndNoDefaultPassword(@TempDir Path own) throws Exception {
        String password;
        try (BrokerProcess first = BrokerProcess.in(own).start()) {
            password = first.consolePassword();
            assertThat(new Console(first, "admin").get("/bundles").statusCode()).isEqualTo(401);
            assertThat(new Console(first, "").get("/bundles").statusCode()).isEqualTo(401);
            assertThat(new Console(first, password).get("/bundles").statusCode())
                    .isEqualTo(200);
            assertThat(first.output()).doesNotContain(password);
            first.terminate();
        }
        try (BrokerProcess again = BrokerProcess.in(own).start()) {
            assertThat(again.output()).doesNotContain("Generated the administrator's token");
            assertThat(new Console(again, password).get("/bundles").statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void aPortInUseClosesOneListenerOnly() throws Exception {
        int mark = broker.mark();
        append("listener.tcp.second.addr = \"127.0.0.1:" + broker.port() + "\"");
        broker.awaitLine(mark, line -> line.contains("ERROR") && line.contains("Listener tcp.second failed to start"));
        connect(broker.port(), "c").expectNothing();
    }

    @Test
    void theLogLevelAndItsFileAreLive() throws Exception {
        int mark = broker.mark();
        append("log.level = \"debug\"\nlog.to = \"both\"\nlog.dir = \"logs\"");
        broker.awaitLine(mark, line -> line.contains("Logging configured: output both, level debug"));
        connect(broker.port(), "noisy").disconnect();
        broker.awaitLine(mark, line -> line.contains("DEBUG") && line.contains("noisy"));
        assertThat(Files.readString(directory.resolve("data/logs/rmqtt.log"))).contains("noisy");
    }
}
