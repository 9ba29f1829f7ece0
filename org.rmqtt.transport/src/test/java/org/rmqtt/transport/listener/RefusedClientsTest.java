package org.rmqtt.transport.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.rmqtt.transport.codec.Bytes.connect;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.RefusedClient;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.LogLines;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.WebSocketClient;

/** What a listener records of the clients that it refuses. */
class RefusedClientsTest {
    private static final TestCertificates AUTHORITY = new TestCertificates("authority");
    private static final byte[] CONNECT = connect(MqttVersion.V5, "pump");

    @TempDir
    static Path directory;

    @BeforeAll
    static void writeCertificates() throws IOException {
        AUTHORITY.writeAuthority(directory.resolve("ca.pem"));
        TestCertificates.write(
                AUTHORITY.server("localhost"), directory.resolve("cert.pem"), directory.resolve("key.pem"));
    }

    private static String file(String name) {
        return directory.resolve(name).toString();
    }

    private static Listening tls(Object... more) {
        return new Listening(Stream.concat(
                        Stream.of("kind", "tls", "cert", file("cert.pem"), "key", file("key.pem")), Stream.of(more))
                .toArray());
    }

    /** Returns when the listener has closed the connection. */
    private static void send(Listening server, byte[] bytes) throws IOException {
        try (TestClient client = new TestClient(server.listener.boundAddress())) {
            client.send(bytes);
            client.shutdownOutput();
            client.receiveAll();
        }
    }

    private static void failTls(Listening server, SocketFactory sockets, String version) throws IOException {
        try (Socket socket =
                sockets.createSocket("127.0.0.1", server.listener.boundAddress().getPort())) {
            ((SSLSocket) socket).setEnabledProtocols(new String[] {version});
            socket.setSoTimeout(30_000);
            assertThatIOException().isThrownBy(() -> {
                socket.getOutputStream().write(CONNECT);
                if (socket.getInputStream().read() < 0) {
                    throw new IOException("closed");
                }
            });
        }
    }

    /** Waits for the listener's connections, and for a stage that reports its reason after it has closed one. */
    private static List<String> reasons(Listening server) {
        server.listener.close();
        server.loops
                .all()
                .forEach(loop -> CompletableFuture.runAsync(() -> {}, loop).join());
        List<RefusedClient> clients = server.listener.refusedClients();
        assertThat(server.listener.refusedTotal())
                .as("each connection counts once")
                .isEqualTo(clients.size());
        return clients.stream().map(RefusedClient::reason).toList();
    }

    @Test
    void aHealthCheckIsNoRefusal() throws Exception {
        try (Listening tcp = new Listening();
                Listening tls = tls();
                Listening ws = new Listening("kind", "ws");
                Listening proxy = new Listening("proxy_protocol", true)) {
            send(proxy, "PROXY UNKNOWN\r\n".getBytes(ISO_8859_1));
            try (SSLSocket socket = (SSLSocket) AUTHORITY
                    .sockets(null)
                    .createSocket("127.0.0.1", tls.listener.boundAddress().getPort())) {
                socket.startHandshake();
                tls.gate.take();
            }
            for (Listening server : List.of(tcp, tls, ws, proxy)) {
                send(server, new byte[0]);
                assertThat(reasons(server)).isEmpty();
            }
        }
    }

    @Test
    void namesTheProtocolOfAClientOnTheWrongPort() throws Exception {
        try (Listening tcp = new Listening();
                Listening tls = tls();
                Listening ws = new Listening("kind", "ws")) {
            failTls(tcp, AUTHORITY.sockets(null), "TLSv1.3");
            send(tcp, "GET /mqtt HTTP/1.1\r\n".getBytes(ISO_8859_1));
            send(tcp, "PROXY UNKNOWN\r\n".getBytes(ISO_8859_1));
            send(tls, CONNECT);
            send(ws, CONNECT);

            String advice = ": check the client's port and URL scheme";
            assertThat(reasons(tcp))
                    .containsExactly(
                            "the client sent TLS, but this listener expects raw MQTT" + advice,
                            "the client sent HTTP or WebSocket, but this listener expects raw MQTT" + advice,
                            "the client sent a PROXY header, but this listener expects raw MQTT: check proxy_protocol and the load balancer");
            assertThat(reasons(tls))
                    .containsExactly("the client sent raw MQTT, but this listener expects TLS" + advice);
            assertThat(reasons(ws))
                    .containsExactly("the client sent raw MQTT, but this listener expects HTTP or WebSocket" + advice);
        }
    }

    @Test
    void aMissingProxyHeaderDoesNotRevealTheConnect() throws Exception {
        try (LogLines log = new LogLines();
                Listening server = new Listening("proxy_protocol", true)) {
            send(server, "\020\040\0\4MQTT\4 a-secret-password\r\n".getBytes(ISO_8859_1));

            assertThat(reasons(server)).singleElement().asString().contains("raw MQTT", "expects a PROXY header");
            assertThat(log.with("rejected a connection"))
                    .singleElement()
                    .asString()
                    .doesNotContain("secret");
        }
    }

    @Test
    void tellsTlsFailuresApart() throws Exception {
        var revoked = AUTHORITY.client("CN=revoked");
        var expired = AUTHORITY.client(builder ->
                builder.subject("CN=expired").notBefore(Instant.EPOCH).notAfter(Instant.EPOCH.plusSeconds(60)));
        Files.write(directory.resolve("list.crl"), AUTHORITY.revoke(revoked));
        try (Listening server = tls(
                "cross_certificate",
                true,
                "client_ca_certs",
                file("ca.pem"),
                "client_crl",
                file("list.crl"),
                "tls_versions",
                new String[] {"TLSv1.3"})) {
            failTls(server, AUTHORITY.sockets(null), "TLSv1.3");
            failTls(server, AUTHORITY.sockets(expired), "TLSv1.3");
            failTls(server, AUTHORITY.sockets(revoked), "TLSv1.3");
            failTls(server, AUTHORITY.sockets(new TestCertificates("authority").client("CN=forged")), "TLSv1.3");
            failTls(server, AUTHORITY.sockets(null), "TLSv1.2");

            assertThat(reasons(server))
                    .satisfiesExactlyInAnyOrder(
                            reason -> assertThat(reason).contains("the client presented none"),
                            reason -> assertThat(reason).contains("has expired"),
                            reason -> assertThat(reason).contains("is revoked"),
                            reason -> assertThat(reason).contains("the client certificate is invalid"),
                            reason -> assertThat(reason).contains("not in tls_versions"));
        }
    }

    @Test
    void listsAClientBeyondMaxConnectionsAndARefusedUpgrade() throws Exception {
        try (Listening server = new Listening("kind", "ws", "max_connections", 1);
                WebSocketClient first =
                        new WebSocketClient(SocketFactory.getDefault(), server.listener.boundAddress());
                TestClient second = new TestClient(server.listener.boundAddress())) {
            second.expectClosed();
            first.upgrade("/mqtt", "chat");

            assertThat(reasons(server))
                    .containsExactly(
                            "max_connections 1 is reached", "the client offers WebSocket subprotocols, but not mqtt");
        }
    }

    @Test
    void aTimeoutNamesTheClientWhoseConnectWasNotAnswered() throws Exception {
        try (Listening server = new Listening("handshake_timeout", "1s", "proxy_protocol", true);
                TestClient client = new TestClient(server.listener.boundAddress())) {
            server.gate.intercept((served, packet) -> true);
            client.send("PROXY TCP4 192.0.2.7 192.0.2.1 5000 1883\r\n".getBytes(ISO_8859_1));
            client.send(CONNECT);
            client.expectClosed();

            assertThat(reasons(server)).singleElement().asString().startsWith("handshake timeout");
            RefusedClient refused = server.listener.refusedClients().get(0);
            assertThat(refused.clientId()).isEqualTo("pump");
            assertThat(refused.address().getHostAddress()).isEqualTo("192.0.2.7");
        }
    }

    /** In TLS 1.3, OpenSSL 3.0 sends its alert before it has switched to the handshake keys. */
    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, 48, the client does not trust the CA of this listener's certificate",
        "TLSv1.3, 80, certificate contains the host name",
        "TLSv1.2, 80, certificate contains the host name"
    })
    void readsAnUnencryptedAlert(String version, byte alert, String reason) throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        client.setEnabledProtocols(new String[] {version});
        ByteBuffer input = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), input);
        input.put(new byte[] {0x15, 3, 3, 0, 2, 2, alert});
        try (Listening boringSsl = tls();
                Listening jdk = tls("ciphers", new String[] {
                    "TLS_AES_128_GCM_SHA256",
                    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
                })) {
            for (Listening server : List.of(boringSsl, jdk)) {
                send(server, Arrays.copyOf(input.array(), input.position()));
                assertThat(reasons(server)).singleElement().asString().contains(reason);
            }
        }
    }
}
