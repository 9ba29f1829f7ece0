package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.connect;
import static org.rmqtt.transport.codec.Bytes.of;
import static org.rmqtt.transport.codec.Bytes.packet;
import static org.rmqtt.transport.codec.Bytes.raw;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.transport.fixture.LogLines;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.TestLoops;

/** Clients that are simply gone, at any moment, are no trouble of the broker. */
class GoneClientsTest {
    private static final int TIMES = 4;
    private static final byte[] CONNECT = connect(MqttVersion.V3_1_1);

    /** With a QoS that does not exist, so that the broker closes too. */
    private static final byte[] WRONG = packet(0x82, 0, 1, "x", 3);

    @TempDir
    static Path directory;

    private static SocketFactory secure;

    @BeforeAll
    static void certificate() throws Exception {
        TestCertificates certificates = new TestCertificates("authority");
        TestCertificates.write(
                certificates.server("localhost"), directory.resolve("cert.pem"), directory.resolve("key.pem"));
        secure = certificates.sockets(null);
    }

    static Stream<Arguments> everywhere() {
        return TestLoops.mechanisms().stream()
                .flatMap(mechanism -> Stream.of("tcp", "tls", "ws", "wss").map(kind -> Arguments.of(mechanism, kind)));
    }

    @ParameterizedTest
    @MethodSource("everywhere")
    void leaveNoLineInTheLog(String mechanism, String kind) throws Exception {
        try (LogLines log = new LogLines()) {
            try (Listening server = Listening.of(new TestLoops(mechanism, 2), kind, directory)) {
                server.gate.intercept((served, packet) -> {
                    if (packet instanceof Publish publish) {
                        served.echo(new Publish(
                                "t", new byte[1 << 20], publish.qos(), false, false, 0, publish.properties()));
                    }
                    return packet instanceof Publish;
                });
                for (int i = 0; i < TIMES; i++) {
                    beforeMqtt(server);
                    duringMqtt(kind, server);
                }
            }
            assertThat(log.troubles()).isEmpty();
            assertThat(log.with(" rejected ")).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("org.rmqtt.transport.fixture.TestLoops#mechanisms")
    void loseNoPacketWhileTheirTlsHandshakeWaitsForItsTurn(String mechanism) throws Exception {
        try (Listening server = Listening.of(new TestLoops(mechanism, 2), "tls", directory)) {
            CountDownLatch published = new CountDownLatch(1);
            server.gate.intercept((served, packet) -> {
                if (packet instanceof Publish) {
                    published.countDown();
                }
                return false;
            });
            for (SessionLoop each : server.loops.all()) {
                EventLoop loop = each.unwrap(EventLoop.class);
                HandshakePacer pacer = server.listener.handshakes().pacer(loop);
                for (int host = 1; host <= 200; host++) {
                    InetSocketAddress address = new InetSocketAddress("127.0.1." + host, 1);
                    loop.execute(new EndlessHandshake(pacer, address, published)::run);
                }
            }
            try (TestClient client = server.client("tls", secure)) {
                client.send(of(CONNECT, packet(0x30, "t", raw("last"))));
                client.shutdownOutput();
                assertThat(published.await(1, TimeUnit.MINUTES)).isTrue();
                server.gate.take().awaitClosed();
            }
        }
    }

    private record EndlessHandshake(HandshakePacer pacer, InetSocketAddress address, CountDownLatch until)
            implements HandshakePacer.Step {
        @Override
        public void run() {
            if (until.getCount() > 0) {
                pacer.enqueue(address, false, 0, this);
            }
        }

        @Override
        public void drop() {}
    }

    private static void beforeMqtt(Listening server) throws IOException {
        byte[] upgrade = raw("GET /mqtt HTTP/1.1\r\nHost: localhost\r\n");
        byte[] clientHello = {0x16, 3, 1, 0, 100, 1, 0, 0, 96, 3, 3};
        byte[] first = switch (server.listener.kind()) {
            case "tls", "wss" -> clientHello;
            case "ws" -> upgrade;
            default -> Arrays.copyOf(CONNECT, 7);
        };
        for (byte[] sent : List.of(new byte[0], first)) {
            leave(sent, new TestClient(server.listener.boundAddress()));
        }
    }

    private static void duringMqtt(String kind, Listening server) throws Exception {
        List<byte[]> all = List.of(
                CONNECT,
                of(CONNECT, WRONG),
                of(CONNECT, packet(0x30, "t", raw("much comes back"))),
                of(CONNECT, Arrays.copyOf(packet(0x30, "t", new byte[1000]), 500)));
        for (byte[] sent : all) {
            leave(sent, server.client(kind, secure));
            leave(sent, server.client(kind, secure));
        }
    }

    /** Closes at once, in order or with a reset. */
    private static void leave(byte[] sent, TestClient client) throws IOException {
        client.send(sent);
        if (sent.length % 2 == 0) {
            client.reset();
        } else {
            client.close();
        }
    }
}
