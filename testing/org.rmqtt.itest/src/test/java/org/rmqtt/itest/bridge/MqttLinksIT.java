package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.test.support.Await;

/** MQTT bridges between two brokers: transports, loops, retained messages and subscriptions. */
@Tag("long")
class MqttLinksIT {
    private static final String OUT = "egress-mqtt";
    private static final String IN = "ingress-mqtt";
    private static final Map<String, Integer> PORTS = new HashMap<>();

    @TempDir
    static Path folder;

    private static Bridged near;
    private static Bridged far;

    @BeforeAll
    static void start() throws Exception {
        List<String> files = Certificates.AUTHORITY.files(folder);
        near = new Bridged(folder.resolve("near"), OUT, IN).start();
        far = new Bridged(folder.resolve("far"), IN);
        for (String kind : List.of("ws", "wss", "tls")) {
            PORTS.put(kind, BrokerProcess.freePort());
            far.builder()
                    .key(
                            "listener." + kind + ".l",
                            "{ addr = '127.0.0.1:%d', allow_anonymous = true, cert = %s, key = %s }"
                                    .formatted(PORTS.get(kind), files.get(0), files.get(1)));
        }
        far.builder()
                .plugin(
                        "rmqtt-acl",
                        "disconnect_if_pub_rejected = false\nrules = [['deny', 'all', 'publish', ['denied']], ['allow', 'all']]");
        far.start();
    }

    @AfterAll
    static void end() {
        Stream.of(near, far).filter(Objects::nonNull).forEach(Bridged::close);
    }

    private static String at(Bridged broker) {
        return "server = '127.0.0.1:" + broker.port() + "'";
    }

    private static String trust() {
        return "; root_cert = '" + folder.resolve("authority.pem") + "'";
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws", "wss"})
    void largeMessagesGoBothWaysOverWebSocket(String scheme) throws Exception {
        near.set(
                OUT,
                bridge(
                        scheme,
                        "server = '" + scheme + "://localhost:" + PORTS.get(scheme) + "'; topics = ['w/# both 1']"
                                + trust()));
        near.await(OUT + "/" + scheme, "state", "connected");
        String large = "x".repeat(200_000);
        try (Probe here = new Probe("p", near.port(), "w/down");
                Probe there = new Probe("p", far.port(), "w/up")) {
            here.publish("w/up", large);
            there.publish("w/down", large);
            assertThat(List.of(there.nextText(), here.nextText())).containsExactly("w/up=" + large, "w/down=" + large);
        }
    }

    @Test
    void aServerThatAcceptsOnlyTheTcpConnectionIsPassedOver() throws Exception {
        near.set(OUT, bridge("list", "server = '127.0.0.1:" + PORTS.get("tls") + ", 127.0.0.1:" + far.port() + "'"));
        near.await(OUT + "/list", "state", "connected");
    }

    @Test
    void aTlsPortIsNamedAsSuch() throws Exception {
        near.set(OUT, bridge("plain", "server = 'tcp://127.0.0.1:" + PORTS.get("tls") + "'"));
        near.awaitError(OUT + "/plain", "the server seems to expect TLS");
    }

    @Test
    void offersAlpnAndAnEncryptedClientKey() throws Exception {
        X509Bundle own = Certificates.AUTHORITY.server();
        Path store = folder.resolve("client.p12");
        try (OutputStream out = Files.newOutputStream(store)) {
            own.toKeyStore("secret".toCharArray()).store(out, "secret".toCharArray());
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own.toKeyManagerFactory().getKeyManagers(),
                Certificates.AUTHORITY.trust().getTrustManagers(),
                null);
        try (ServerSocket server =
                context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            near.set(
                    OUT,
                    bridge(
                            "cloud",
                            "server = 'tls://localhost:" + server.getLocalPort()
                                    + "'; alpn = 'x-amzn-mqtt-ca'; client_key_password = 'secret'; client_cert = '"
                                    + store + "'" + trust()));
            try (SSLSocket socket = (SSLSocket) server.accept()) {
                socket.setNeedClientAuth(true);
                socket.setHandshakeApplicationProtocolSelector((any, offered) -> offered.get(0));
                socket.startHandshake();
                assertThat(socket.getApplicationProtocol()).isEqualTo("x-amzn-mqtt-ca");
                assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(own.getCertificate());
            } finally {
                near.set(OUT, "");
            }
        }
    }

    @Test
    void aRemovedEntryIsUnsubscribed() throws Exception {
        String kept = bridge("less", at(far)) + entry("remote.topic = 'kept'");
        near.set(IN, kept + entry("remote.topic = 'removed'"));
        far.api.await("/subscriptions", answer -> answer.text().contains("\"removed\""));
        near.set(IN, kept);
        far.api.await(
                "/subscriptions",
                answer -> answer.text().contains("\"kept\"") && !answer.text().contains("\"removed\""));
    }

    private static Set<String> retained(Bridged broker, String root) throws Exception {
        try (Client client = Client.clean("reader", broker.port())) {
            client.subscribe(root + "#", 1);
            return Set.copyOf(client.rest());
        }
    }

    @ParameterizedTest
    @CsvSource({"v4, true", "v5, true", "v4, false"})
    void retainedChangesOfAnOutageReachBothSides(String version, boolean isClean) throws Exception {
        String name = version + isClean;
        String root = name + "/";
        String keys = at(far) + "; mqtt_ver = '" + version + "'; topics = ['" + root + "# both 1']; v4.clean_session = "
                + isClean + "; v5.clean_start = true";
        try (Client here = Client.clean("here", near.port());
                Client there = Client.clean("there", far.port())) {
            List<String> topics = List.of(root + "here", root + "there", root + "deleted");
            for (String topic : topics) {
                here.retain(topic, "old");
            }
            near.set(OUT, bridge(name, keys));
            Await.await("the first values").until(() -> retained(far, root).size() == topics.size());
            near.order(OUT + "/" + name, "pause");
            near.await(OUT + "/" + name, "state", "paused");
            here.retain(root + "here", "new").retain(root + "deleted", "").retain(root + "added", "new");
            there.retain(root + "there", "new");
        }
        near.set(OUT, bridge(name, keys + "; timeout = '20s'"));
        Set<String> expected = Set.of(root + "here=new", root + "there=new", root + "added=new");
        // the local values are sent last, and the one that came from the server is left out
        near.await(OUT + "/" + name, row -> row.get("looped").getAsInt() > 0);
        for (Bridged side : List.of(near, far)) {
            Await.await("the new values").until(() -> retained(side, root), expected::equals);
        }
    }

    @Test
    void twoBrokersThatFetchFromEachOtherStopTheLoopAndRaiseAnAlarm() throws Exception {
        String entry = entry("remote.topic = 'loop/#'; remote.qos = 1");
        near.set(IN, bridge("loop", at(far)) + entry);
        far.set(IN, bridge("loop", at(near)) + entry);
        near.await(IN + "/loop", "state", "connected");
        far.await(IN + "/loop", "state", "connected");
        try (Probe here = new Probe("p", near.port())) {
            here.publish("loop/a", "round");
            Await.await("an alarm")
                    .until(() -> (near.api.get("/alarms").text()
                                    + far.api.get("/alarms").text())
                            .contains("has stopped a loop"));
        }
        try (Probe here = new Probe("p", near.port(), "loop/b")) {
            // the broker where a message began shows it twice
            for (String text : List.of("1", "2", "3")) {
                assertThat(List.of(here.publish("loop/b", text).nextText(), here.nextText()))
                        .containsOnly("loop/b=" + text);
            }
        } finally {
            far.set(IN, "");
        }
    }

    @Test
    void aNewerRemoteValueReplacesALocalOneSoonAfterConnecting() throws Exception {
        near.set(OUT, bridge("race", at(far) + "; mqtt_ver = 'v5'; topics = ['race/# both 1']"));
        RetainedRace.newerRemoteChangesWin(near.port(), far.port(), "race/");
    }

    @Test
    void aRejectedMessageThatWaitsDoesNotDelayRetainedMessages() throws Exception {
        String name = OUT + "/waiting";
        near.set(
                OUT,
                bridge(
                        "waiting",
                        at(far)
                                + "; mqtt_ver = 'v5'; v5.clean_start = true; topics = ['waiting/# both 1', 'denied out 1']"));
        near.await(name, "state", "connected");
        try (Probe here = new Probe("p", near.port())) {
            here.publish("denied", "x");
        }
        near.awaitError(name, "accepted no message");
        near.order(name, "pause");
        near.await(name, "state", "paused");
        near.order(name, "resume");

        RetainedRace.newerRemoteChangesWin(near.port(), far.port(), "waiting/");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aMessageThatIsNeverAcknowledgedStopsNothing(int qos) throws Exception {
        String name = "silent" + qos;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SelectiveServer peer = new SelectiveServer(server, "bad");
                Probe here = new Probe("p", near.port())) {
            near.set(
                    OUT,
                    bridge(name, "server = '127.0.0.1:" + server.getLocalPort() + "'; mqtt_ver = 'v4'; timeout = '1s'")
                            + entry("local.topic_filter = '" + name + "'; remote.qos = " + qos));
            near.await(OUT + "/" + name, "name", name);
            Bridged.await(near.api, "/subscriptions", answer -> answer.text().contains("/" + name));
            here.publish(name, "first");
            here.publish(name, "bad");

            // from its third attempt on, the bad message is sent alone
            peer.serveUntil(() -> peer.ignoredIds.size() == 3);
            here.publish(name, "good");
            peer.serveUntil(() -> peer.accepted.contains("good"));
            int attempts = peer.ignoredIds.size();
            peer.serveUntil(() -> peer.ignoredIds.size() > attempts);

            if (qos == 2) {
                assertThat(peer.ignoredIds)
                        .as("a new identifier would risk a duplicate")
                        .containsOnly(peer.ignoredIds.get(0));
            }

        } finally {
            near.set(OUT, "");
        }
    }
}
