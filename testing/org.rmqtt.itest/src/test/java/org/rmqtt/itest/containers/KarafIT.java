package org.rmqtt.itest.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.deploy.AccessProbe;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.RawClient;

/** The features in Karaf. One test runs all steps, because each start of Karaf is expensive. */
@Tag("long")
class KarafIT {
    private static final List<String> GROUPS = List.of("rmqtt-http", "rmqtt-auth", "rmqtt-storage", "rmqtt-bridges");
    private static final int MESSAGES = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Karaf karaf;
    private int probes;

    @Test
    void theFeaturesAreReconfiguredLiveAndSurviveAKill() throws Exception {
        try (Karaf installed = new Karaf(directory.resolve("karaf"));
                ServerSocketChannel redis = ServerSocketChannel.open()) {
            redis.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            karaf = installed;
            // Redis storage that starts by mistake must not reach a real server.
            karaf.addDefault(
                    "org.rmqtt.session.storage",
                    "storage.redis.url = redis://127.0.0.1:" + redis.socket().getLocalPort());
            karaf.start();
            assertThat(karaf.addresses()).containsExactly("127.0.0.1:" + karaf.port());

            try (Client connected = Client.onceTaken("connected", karaf.port())) {
                assertThat(connected.subscribe("news", 2)).isEqualTo(2);
                aListenerChangesThroughItsFile();
                assertServed(connected);
                karaf.provision(GROUPS);
                karaf.get("/plugins/1");
                AccessProbe.onLoopback(directory).assertOnlyTheOwnerAdministers(karaf.httpPort(), karaf.data());
                assertServed(connected);
                aListenerNamedTlsUsesTls();
                deployEcho();
                assertServed(connected);
                unconfiguredPluginsAreIdle();
            }
            acknowledgedMessagesSurviveAKill();
            messagesSurviveACleanStart();
            messagesSurviveTheLossOfTheNodeConfiguration();
            accessFailsClosed();
            uninstallingLeavesNoThreadOrPort();
            assertThat(redis.accept()).as("a connection of the Redis storage").isNull();
        }
    }

    private static void assertServed(Client connected) throws Exception {
        assertThat(connected.stayedConnected())
                .as("the client stayed connected")
                .isTrue();
        assertThat(connected.publish("news", "today", 1).next()).isEqualTo("news=today");
    }

    private void aListenerChangesThroughItsFile() throws Exception {
        karaf.edit("etc/org.rmqtt.transport.listener-tcp.local.cfg", text -> text + "\nmax_qos_allowed = 0\n");
        until("the edited file applies", this::grantedQos, qos -> qos == 0);

        karaf.edit(
                "etc/org.rmqtt.transport.listener-tcp.local.cfg", text -> text.replace("allowed = 0", "allowed = 1"));
        until("the second edit applies", this::grantedQos, qos -> qos == 1);
    }

    private int grantedQos() throws Exception {
        try (Client client = Client.clean("probe-" + ++probes, karaf.port())) {
            return client.subscribe("probe", 2);
        }
    }

    private void aListenerNamedTlsUsesTls() throws Exception {
        int port = Ports.free();
        List<String> files = Certificates.AUTHORITY.files(directory.resolve("tls"));
        karaf.write("etc/org.rmqtt.transport.listener-tls.x.cfg", """
                addr = 127.0.0.1:%d
                allow_anonymous = true
                cert = %s
                key = %s
                """.formatted(port, files.get(0), files.get(1))
                .replace("\"", ""));
        karaf.awaitListening(port);

        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, Certificates.AUTHORITY.trust().getTrustManagers(), null);
        try (RawClient client = new RawClient(tls.getSocketFactory().createSocket("127.0.0.1", port))) {
            client.send(0x10, RawClient.connectBody5("tls", true));
            client.expectConnAck(0);
        }
        assertThat(karaf.addresses())
                .isSubsetOf("127.0.0.1:" + karaf.port(), "127.0.0.1:" + karaf.httpPort(), "127.0.0.1:" + port);
    }

    private void deployEcho() throws Exception {
        Path jar = ContainerGuide.buildEcho(directory.resolve("echo"));
        Files.move(jar, karaf.home().resolve("deploy/echo.jar"), StandardCopyOption.ATOMIC_MOVE);
        ContainerGuide.awaitEcho(karaf.port());
    }

    private void unconfiguredPluginsAreIdle() throws IOException {
        List<JsonObject> plugins = karaf.get("/plugins/1").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
        assertThat(plugins)
                .extracting(plugin -> plugin.get("name").getAsString() + " "
                        + plugin.get("state").getAsString())
                .contains(
                        "rmqtt-session-storage-redis STOPPED",
                        "rmqtt-auth-file STOPPED",
                        "rmqtt-bridge-egress-mqtt STOPPED")
                .allMatch(plugin -> plugin.matches(".* (?:ACTIVE|STOPPED)"));
        assertThat(karaf.get("/alarms").toString()).doesNotContain("\"kind\":\"plugin\"", "\"kind\":\"configuration\"");
    }

    private void acknowledgedMessagesSurviveAKill() throws Exception {
        subscribeAndDisconnect("pongs", "pong");
        Path deployed = karaf.home().resolve("deploy/echo.jar");
        assertThat(karaf.hasBundle("echo.jar")).isTrue();
        Path removed = Files.move(deployed, directory.resolve("echo.jar"));
        until("Echo is uninstalled", () -> !karaf.hasBundle("echo.jar"));
        try (Client publisher = Client.clean("publisher", karaf.port())) {
            publisher.publish("ping/2", "queued", 1);
        }
        List<String> acknowledged = queueMessages("killed");

        karaf.kill();
        karaf.start();

        assertQueued("killed", acknowledged);
        try (Client pongs = Client.durable("pongs", karaf.port())) {
            assertThat(pongs.rest()).doesNotContain("pong=queued");
            Files.move(removed, deployed);
            until("Echo answers the queued message", pongs::received, answers -> answers.contains("pong=queued"));
        }
    }

    /** From here on, the broker is no boot feature, so that it can be uninstalled. */
    private void messagesSurviveACleanStart() throws Exception {
        List<String> acknowledged = queueMessages("cleaned");

        karaf.kill();
        karaf.edit(
                "etc/org.apache.karaf.features.cfg", text -> text.replace("featuresBoot = rmqtt,", "featuresBoot ="));
        // Karaf can fail to install its boot features while it deploys a file.
        Files.delete(karaf.home().resolve("deploy/echo.jar"));
        Files.delete(karaf.home().resolve("deploy/site.xml"));
        karaf.startClean();
        karaf.provision(GROUPS);

        assertQueued("cleaned", acknowledged);
        karaf.get("/plugins/1");
    }

    private void messagesSurviveTheLossOfTheNodeConfiguration() throws Exception {
        List<String> acknowledged = queueMessages("unconfigured");
        String file = "etc/org.rmqtt.node.cfg";
        String text = Files.readString(karaf.home().resolve(file));

        Files.delete(karaf.home().resolve(file));
        until("the broker stops", karaf::addresses, all -> !all.contains("127.0.0.1:" + karaf.port()));
        karaf.write(file, text);

        assertQueued("unconfigured", acknowledged);
    }

    /** The listener allows anonymous clients, so only the plug-in's absence can be the reason for a refusal. */
    private void accessFailsClosed() throws Exception {
        String file = "etc/org.rmqtt.auth.file.cfg";
        Tools.run(karaf.home(), "mosquitto_passwd", "-b", "-c", "etc/passwd", "sensor", "right");
        karaf.provision(
                GROUPS.stream().filter(group -> !group.equals("rmqtt-auth")).toList());
        assertThat(login("wrong")).isEmpty();

        karaf.write(file, ContainerGuide.block("password_file"));
        awaitRefusal("without the bundle");

        karaf.provision(GROUPS);
        until("the password is accepted", () -> login("right"), String::isEmpty);
        assertThat(login("wrong")).contains("Bad User Name or Password");

        Files.delete(karaf.home().resolve(file));
        awaitRefusal("without the configuration");

        karaf.write(
                "etc/org.rmqtt.plugins.cfg",
                ContainerGuide.block("disabled_default_startups").replace("rmqtt-cluster-raft", "rmqtt-auth-file"));
        until("a disabled plug-in refuses nobody", () -> login("wrong"), String::isEmpty);
    }

    private void awaitRefusal(String when) throws Exception {
        until("clients are refused " + when, () -> login("right"), output -> output.contains("Server unavailable"));
        assertThat(login("wrong")).contains("Server unavailable");
    }

    /** An empty string, or the reason for the refusal. */
    private String login(String password) throws IOException, InterruptedException {
        try (Terminal terminal = new Terminal(directory, Map.of("1883", "" + karaf.port()), Map.of())) {
            return terminal.run("mosquitto_pub -h 127.0.0.1 -V 5 -q 1 -t login -n -u sensor -P " + password);
        }
    }

    private void uninstallingLeavesNoThreadOrPort() throws Exception {
        assertThat(karaf.brokerThreads()).isNotEmpty();
        karaf.provision(List.of());
        until("all threads have ended", karaf::brokerThreads, List::isEmpty);
        until("all ports are closed", karaf::addresses, List::isEmpty);
    }

    private void subscribeAndDisconnect(String id, String filter) throws Exception {
        try (Client client = Client.durable(id, karaf.port())) {
            assertThat(client.subscribe(filter, 1)).isEqualTo(1);
            client.disconnect();
        }
    }

    /** Publishes to a new offline session, and returns the acknowledged messages. */
    private List<String> queueMessages(String id) throws Exception {
        subscribeAndDisconnect(id, id);
        try (Client publisher = Client.clean("publisher-" + id, karaf.port())) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(id, "" + i, 1);
            }
        }
        return IntStream.range(0, MESSAGES).mapToObj(i -> id + "=" + i).toList();
    }

    private void assertQueued(String id, List<String> acknowledged) throws Exception {
        karaf.awaitListening(karaf.port());
        Client.onceTaken("probe-" + id, karaf.port()).close();
        try (Client client = Client.durable(id, karaf.port())) {
            assertThat(client.sessionPresent())
                    .as("the session %s is present", id)
                    .isTrue();
            assertThat(client.next(MESSAGES)).isEqualTo(acknowledged);
        }
    }
}
