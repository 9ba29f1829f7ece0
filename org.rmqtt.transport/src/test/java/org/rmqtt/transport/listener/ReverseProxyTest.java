package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.WebSocketClient;

class ReverseProxyTest {
    private static final String[] LOOPBACK = {"127.0.0.1"};

    private static WebSocketClient client(Listening server) throws IOException {
        return new WebSocketClient(SocketFactory.getDefault(), server.listener.boundAddress());
    }

    private static String upgrade(WebSocketClient client, String headers) throws IOException {
        return client.request("GET /mqtt HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n" + headers
                + "\r\n\r\n");
    }

    private static String nextAddress(Listening server) throws InterruptedException {
        return server.gate.take().connection().info().remote().getHostString();
    }

    @Test
    void theClientOfAnUnlistedProxyIsNotTheLocalMachine() throws Exception {
        try (Listening server = new Listening("kind", "ws");
                WebSocketClient client = client(server)) {
            upgrade(client, "X-Real-IP: 192.0.2.7");
            client.connect(MqttVersion.V5);

            assertThat(nextAddress(server)).isEqualTo("0.0.0.0");
        }
    }

    @Test
    void theLimitPerAddressCountsTheClientsOfATrustedProxy() throws Exception {
        try (Listening server =
                        new Listening("kind", "ws", "trusted_proxies", LOOPBACK, "max_connections_per_address", 1);
                WebSocketClient second = client(server);
                WebSocketClient other = client(server)) {
            try (WebSocketClient first = client(server)) {
                upgrade(first, "X-Forwarded-For: 192.0.2.7");
                first.connect(MqttVersion.V5);
                assertThat(nextAddress(server)).isEqualTo("192.0.2.7");

                upgrade(second, "X-Forwarded-For: 127.0.0.1\r\nX-Forwarded-For: 192.0.2.7");
                second.send(Bytes.connect(MqttVersion.V5));
                upgrade(other, "Forwarded: for=192.0.2.8");
                other.connect(MqttVersion.V5);
                assertThat(nextAddress(server)).isEqualTo("192.0.2.8");
            }
            second.expect(Bytes.packet(0x20, 0, 0, 0));
            assertThat(nextAddress(server)).isEqualTo("192.0.2.7");
        }
    }

    @Test
    void contradictingHeadersAreRefused() throws Exception {
        try (Listening server = new Listening("kind", "ws", "trusted_proxies", LOOPBACK);
                WebSocketClient client = client(server)) {
            assertThat(upgrade(client, "X-Forwarded-For: 192.0.2.7\r\nForwarded: for=127.0.0.1"))
                    .startsWith("HTTP/1.1 400");
            assertThat(server.gate.isIdle()).isTrue();
        }
    }

    @Test
    void aHealthCheckIsAnsweredAndIsNoRefusal() throws Exception {
        try (Listening server = new Listening("kind", "ws", "ws_path", "/mqtt", "ws_health_path", "/health")) {
            for (String method : new String[] {"GET", "HEAD", "OPTIONS"}) {
                try (WebSocketClient probe = client(server)) {
                    assertThat(probe.request(method + " /health HTTP/1.0\r\n\r\n"))
                            .startsWith("HTTP/1.1 200");
                }
            }
            assertThat(server.listener.refusedTotal()).isZero();
        }
    }
}
