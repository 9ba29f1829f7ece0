package org.rmqtt.itest.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;

/** QUIC listeners with aioquic; what each case expects is in {@code quic.py}. */
@Tag("long")
class QuicIT {
    private static final Map<String, Integer> PORTS = new HashMap<>();
    private static BrokerProcess broker;

    private static BrokerProcess.Builder listener(BrokerProcess.Builder setup, String name, List<String> files)
            throws IOException {
        PORTS.put(name, BrokerProcess.freePort());
        String prefix = "listener.quic." + name + ".";
        return setup.key(prefix + "addr", "'127.0.0.1:" + PORTS.get(name) + "'")
                .key(prefix + "allow_anonymous", "true")
                .key(prefix + "cert", files.get(0))
                .key(prefix + "key", files.get(1))
                .key(prefix + "client_ca_certs", files.get(2));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        List<String> files = Certificates.AUTHORITY.files(directory);
        BrokerProcess.Builder setup = BrokerProcess.in(directory)
                .key("node.loops", "2")
                .plugin("rmqtt-http-api", "")
                .jvm("-Dio.netty.leakDetection.level=paranoid")
                .key("listener.quic.mutual.cross_certificate", "true")
                .key("listener.quic.narrow.max_bytes_per_second", "64")
                .key("listener.quic.short.idle_timeout", "'4s'");
        for (String name : List.of("plain", "mutual", "short", "edited", "revoking", "narrow")) {
            listener(setup, name, files);
        }
        listener(setup, "any", files)
                .key("listener.quic.any.addr", "'0.0.0.0:" + PORTS.get("any") + "'")
                .key("listener.quic.any.allow_anonymous", "false");
        Files.writeString(directory.resolve("authority.key"), Certificates.AUTHORITY.key());
        Path revoking = Files.copy(directory.resolve("authority.pem"), directory.resolve("revoking.pem"));
        setup.key("listener.quic.revoking.cross_certificate", "true")
                .key("listener.quic.revoking.client_ca_certs", "'" + revoking + "'");
        broker = setup.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        try (BrokerProcess ending = broker) {
            assertThat(ending.terminate()).isZero();
            assertThat(ending.output()).doesNotContain("ERROR", "Exception");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "protocols, plain",
        "session, plain",
        "streams, plain",
        "bulk, plain",
        "paused, narrow",
        "migration, plain",
        "certificates, mutual",
        "edit, edited",
        "revocation, revoking"
    })
    void theClientSeesWhatItExpects(String what, String listener) throws Exception {
        assertThat(Tools.run(
                        broker.directory(),
                        Tools.ownPython(),
                        BrokerProcess.root()
                                .resolve("testing/org.rmqtt.itest/src/test/python/quic.py")
                                .toString(),
                        what,
                        PORTS.get(listener).toString(),
                        Integer.toString(BrokerProcess.freePort())))
                .contains("as expected");
        String refusal = Map.of("certificates", "the client presented none", "revocation", "is revoked")
                .get(what);
        if (refusal != null) {
            new Api(broker)
                    .await(
                            "/refusals?listener=quic." + listener,
                            answer -> answer.text().contains(refusal));
        }
    }

    @Test
    void theIdleTimeoutClosesASilentClientUnlessItsKeepAliveIsLonger() throws Exception {
        try (Client watcher = Client.clean("watcher", broker.port())) {
            watcher.subscribe("will", 0);
            theClientSeesWhatItExpects("patient", "short");
            assertThat(watcher.next()).isEqualTo("will=gone");
        }
    }

    @Test
    @Tag("soak")
    void withoutTheNativeLibraryTheListenerSaysSoAndTheOthersWork(@TempDir Path directory) throws Exception {
        try (BrokerProcess other = listener(
                                BrokerProcess.in(directory), "foreign", Certificates.AUTHORITY.files(directory))
                        .jvm("-Dos.arch=riscv64")
                        .start();
                Peer peer = Peer.of(5, "tcp").connect(other.port())) {
            peer.ping();
            assertThat(other.output()).contains("quic.foreign failed to start: QUIC requires a native library");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.2", "127.0.0.3"})
    void aListenerOnAllAddressesAnswersFromTheOneThatWasAsked(String address) throws IOException {
        // an Initial packet of an unknown version, which is answered with the supported ones
        byte[] initial = Arrays.copyOf(HexFormat.of().parseHex("c01a2a3a4a080102030405060708080102030405060708"), 1200);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            socket.setSoTimeout(60_000);
            socket.send(new DatagramPacket(initial, initial.length, InetAddress.getByName(address), PORTS.get("any")));
            DatagramPacket answer = new DatagramPacket(initial, initial.length);
            socket.receive(answer);
            assertThat(answer.getAddress().getHostAddress()).isEqualTo(address);
        }
    }
}
