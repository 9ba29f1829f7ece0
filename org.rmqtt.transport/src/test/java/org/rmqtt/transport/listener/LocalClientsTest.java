package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.WebSocketClient;

/** Who counts as local, and so may connect without credentials under {@code allow_anonymous = "local"}. */
class LocalClientsTest {
    private static final Listening WEB_SOCKET = new Listening("kind", "ws", "allow_anonymous", "local");

    @AfterAll
    static void close() {
        WEB_SOCKET.close();
    }

    private static ConnectionInfo upgrade(Listening server, String headers) throws Exception {
        try (WebSocketClient client = new WebSocketClient(SocketFactory.getDefault(), server.listener.boundAddress())) {
            client.request(
                    "GET /mqtt HTTP/1.1\r\nHost: rebound.example\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n" + headers
                            + "\r\n\r\n");
            client.connect(MqttVersion.V5);
            return server.gate.take().connection().info();
        }
    }

    private static boolean allowsAnonymous(ConnectionInfo connection) {
        return connection.policy().access().allowAnonymous();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "User-Agent: a program",
                "Origin: http://127.0.0.1:6060",
                "Origin: https://LOCALHOST",
                "Origin: http://[::1]:6060",
                "Origin: http://::1:8080",
                "Origin: ws://127.0.1.1:8080/mqtt",
                "Origin: localhost:8080"
            })
    void aProgramOrAPageOfThisMachineIsLocal(String header) throws Exception {
        ConnectionInfo connection = upgrade(WEB_SOCKET, header);

        assertThat(connection.isLocal()).isTrue();
        assertThat(allowsAnonymous(connection)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Origin: https://other.example",
                "Origin: http://rebound.example",
                "Origin: null",
                "Origin: file://",
                "Origin: http://localhost.other.example",
                "Origin: http://127.0.0.1.other.example",
                "Origin: http://localhost@other.example",
                "Origin: http://localhost\r\nOrigin: http://other.example",
                "Sec-WebSocket-Origin: http://other.example",
                "X-Forwarded-For: 127.0.0.1",
                "Forwarded: for=127.0.0.1",
                "X-Real-IP: 127.0.0.1",
                "Via: 1.1 proxy"
            })
    void aProxyOrAPageOfAnotherSiteIsNot(String header) throws Exception {
        ConnectionInfo connection = upgrade(WEB_SOCKET, header);

        assertThat(connection.isRelayed()).isTrue();
        assertThat(allowsAnonymous(connection)).isFalse();
    }

    @Test
    void theClientOfATrustedProxyIsNotLocalEvenWhereEveryoneMayConnect() throws Exception {
        try (Listening server = new Listening("kind", "ws", "allow_anonymous", true, "trusted_proxies", "127.0.0.1")) {
            ConnectionInfo connection = upgrade(server, "X-Forwarded-For: 127.0.0.1");

            assertThat(connection.isLocal()).isFalse();
            assertThat(allowsAnonymous(connection)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TCP4 127.0.0.1 127.0.0.1 4711 1883", "UNKNOWN"})
    void aConnectionWithAProxyHeaderIsNotLocal(String header) throws Exception {
        try (Listening server = new Listening("allow_anonymous", "local", "proxy_protocol", true);
                TestClient client = new TestClient(server.listener.boundAddress())) {
            client.send(Bytes.raw("PROXY " + header + "\r\n"));
            client.connect(MqttVersion.V5);

            assertThat(allowsAnonymous(server.gate.take().connection().info())).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "local, 127.0.0.1, true",
        "local, ::1, true",
        "local, 192.0.2.1, false",
        "true, 192.0.2.1, true",
        "false, 127.0.0.1, false",
        "'', 127.0.0.1, false"
    })
    void theAddressDecidesOnlyWithLocal(String value, String address, boolean isAllowed) {
        ListenerSettings settings = Listening.settings("allow_anonymous", value);
        InetSocketAddress peer = new InetSocketAddress(address, 1);

        assertThat(allowsAnonymous(
                        settings.policies().applyTo(new ConnectionInfo("a", peer, peer, null, settings.policy()))))
                .isEqualTo(isAllowed);
    }

    @Test
    void theListenerDoesNotCountAsOpenToAnybody() {
        assertThat(WEB_SOCKET.listener.admitsAnybody()).isFalse();
    }
}
