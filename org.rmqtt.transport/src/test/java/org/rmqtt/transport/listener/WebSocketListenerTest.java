package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.connect;
import static org.rmqtt.transport.codec.Bytes.hex;
import static org.rmqtt.transport.codec.Bytes.of;
import static org.rmqtt.transport.codec.Bytes.packet;
import static org.rmqtt.transport.codec.Bytes.raw;
import static org.rmqtt.transport.codec.Bytes.u32;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.WebSocketClient;

class WebSocketListenerTest {
    private static final int CLOSE = 0x88;
    private static final byte[] PUBLISH = packet(0x30, "t", raw("hello"));
    private final Listening server = new Listening("kind", "ws", "max_packet_size", "100KB");

    @AfterEach
    void stop() {
        server.close();
    }

    private WebSocketClient client() throws Exception {
        return new WebSocketClient(SocketFactory.getDefault(), server.listener.boundAddress());
    }

    private WebSocketClient upgraded() throws Exception {
        WebSocketClient client = client();
        assertThat(client.upgrade("/mqtt", "mqtt")).startsWith("HTTP/1.1 101");
        return client;
    }

    @ParameterizedTest(name = "{0} offering {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "/mqtt | mqtt | mqtt",
                "/ | mqttv3.1 | mqttv3.1",
                "/mqtt?token=x | chat, mqtt | mqtt",
                "/any/other | MQTT | MQTT",
                "/mqtt | chat\\r\\nSec-WebSocket-Protocol: mqttv3.1, mqtt | mqttv3.1"
            })
    void upgradesOnEveryPathWithTheFirstSubprotocolThatItKnows(String path, String offer, String chosen)
            throws Exception {
        try (WebSocketClient client = client()) {
            String answer = client.upgrade(path, offer.translateEscapes());

            assertThat(answer).startsWith("HTTP/1.1 101");
            assertThat(answer).containsIgnoringCase("sec-websocket-protocol: ").contains(": " + chosen + "\r\n");
            client.connect(MqttVersion.V3_1_1);
            client.send(PUBLISH);
            client.expect(PUBLISH);
        }
    }

    @Test
    void letsAClientInThatOffersNoSubprotocol() throws Exception {
        try (WebSocketClient client = client()) {
            assertThat(client.upgrade("/mqtt")).startsWith("HTTP/1.1 101");
            client.connect(MqttVersion.V5);
        }
    }

    @Test
    void refusesOtherRequests() throws Exception {
        try (WebSocketClient client = client()) {
            assertThat(client.request("GET /mqtt HTTP/1.1\r\nHost: x\r\n\r\n")).startsWith("HTTP/1.1 426");
            assertThat(client.receiveAll()).asString().contains("is not a WebSocket upgrade");
        }
        try (WebSocketClient client = client()) {
            assertThat(client.request("GET /mqtt HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n"
                            + "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n\r\n"))
                    .startsWith("HTTP/1.1 400");
            assertThat(client.receiveAll()).asString().contains("missing key");
        }
        try (WebSocketClient client = client()) {
            assertThat(client.upgrade("/mqtt", "chat")).startsWith("HTTP/1.1 400");
            client.receiveAll();
        }
        try (WebSocketClient client = client()) {
            assertThat(client.request("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
            client.receiveAll();
        }
        assertThat(server.gate.isIdle()).isTrue();
    }

    @Test
    void upgradesOnOnePathOnlyIfItIsToldSo() throws Exception {
        try (Listening narrow = new Listening("kind", "ws", "ws_path", "/mqtt");
                WebSocketClient right =
                        new WebSocketClient(SocketFactory.getDefault(), narrow.listener.boundAddress());
                WebSocketClient wrong =
                        new WebSocketClient(SocketFactory.getDefault(), narrow.listener.boundAddress())) {
            assertThat(right.upgrade("/mqtt?token=x", "mqtt")).startsWith("HTTP/1.1 101");
            assertThat(wrong.upgrade("/", "mqtt")).startsWith("HTTP/1.1 404");
        }
    }

    private static String request(int cookies) {
        return "GET /mqtt HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n"
                + ("Cookie: c=" + "x".repeat(4000) + "\r\n").repeat(cookies) + "\r\n";
    }

    @Test
    void takesTheCookiesOfABrowserAndSaysSoIfThereAreTooMany() throws Exception {
        try (WebSocketClient client = client()) {
            assertThat(client.request(request(15))).startsWith("HTTP/1.1 101");
        }
        try (WebSocketClient client = client()) {
            // it is still sending when it is refused
            assertThat(client.request(request(1000))).startsWith("HTTP/1.1 431");
            assertThat(client.receiveAll()).asString().contains("including cookies, exceed 65536 bytes");
        }
    }

    /** Paho C 1.3 shows only the first packet of a frame until another frame comes. */
    @Test
    void sendsEachPacketInAFrameOfItsOwn() throws Exception {
        byte[] large = packet(0x30, "large", new byte[70_000]);
        byte[] medium = packet(0x30, "medium", new byte[300]);
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V3_1_1);
            client.send(of(PUBLISH, PUBLISH, medium));
            client.raw(masked(of(PUBLISH, large, PUBLISH, packet(0xC0))));

            for (byte[] packet : List.of(PUBLISH, PUBLISH, medium, PUBLISH, large, PUBLISH, packet(0xD0))) {
                assertThat(client.receiveFrame(0x82)).isEqualTo(packet);
            }
        }
    }

    /** A frame of more than 64 KiB, with a mask that changes nothing. */
    private static byte[] masked(byte[] content) {
        return of(0x82, 0xFF, u32(0), u32(content.length), u32(0), content);
    }

    /** [MQTT5-6.0.0-2]: a packet may span frames, and a frame may hold several packets. */
    @ParameterizedTest(name = "frames of {0} bytes")
    @ValueSource(ints = {1, 3, 7, 100})
    void doesNotMindTheBordersOfFrames(int size) throws Exception {
        try (WebSocketClient client = upgraded()) {
            byte[] all = of(connect(MqttVersion.V3_1_1), PUBLISH, PUBLISH, packet(0xC0));
            for (int at = 0; at < all.length; at += size) {
                client.send(Arrays.copyOfRange(all, at, Math.min(all.length, at + size)));
            }
            client.expect(of(packet(0x20, 0, 0), PUBLISH, PUBLISH, packet(0xD0)));
        }
    }

    @Test
    void takesFragmentedMessagesAndAnswersPings() throws Exception {
        try (WebSocketClient client = upgraded()) {
            byte[] connect = connect(MqttVersion.V3_1_1);
            client.frame(0x02, Arrays.copyOf(connect, 5));
            client.frame(0x89, raw("ping"));
            assertThat(client.receiveFrame(0x8A)).isEqualTo(raw("ping"));
            client.frame(0x80, Arrays.copyOfRange(connect, 5, connect.length));
            client.expect(packet(0x20, 0, 0));
        }
    }

    @Test
    void carriesALargeMessage() throws Exception {
        byte[] publish = packet(0x30, "large", new byte[60_000]);
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V3_1_1);
            client.send(publish);
            client.expect(publish);
        }
    }

    /** [MQTT5-6.0.0-1]. */
    @Test
    void closesOnATextFrame() throws Exception {
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V3_1_1);
            client.frame(0x81, raw("text"));
            assertThat(client.receiveFrame(CLOSE)).startsWith(hex("03EB"));
            client.expectEnd();
        }
        server.gate.take().awaitClosed();
    }

    @Test
    void answersTheCloseOfTheClientAfterThePacketsBeforeIt() throws Exception {
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V3_1_1);
            client.send(PUBLISH);
            client.frame(CLOSE, hex("03E8"));
            client.expect(PUBLISH);
            assertThat(client.receiveFrame(CLOSE)).startsWith(hex("03E8"));
            client.expectEnd();
        }
        assertThat(server.gate.take().awaitClosed()).isFalse();
    }

    @Test
    void closesWithACloseFrame() throws Exception {
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V3_1_1);
            client.send(packet(0xE0));
            assertThat(client.receiveFrame(CLOSE)).startsWith(hex("03E8"));
            client.expectEnd();
        }
    }

    @Test
    void limitsTheSizeOfPacketsAndNotOfFrames() throws Exception {
        try (WebSocketClient client = upgraded()) {
            client.connect(MqttVersion.V5);
            client.raw(of(hex("82 FF 0000000100000000 00000000"), packet(0xC0)));
            client.expect(packet(0xD0));
            client.raw(hex("30 FFFFFF7F"));
            client.expect(hex("E0 02 95 00"));
            client.receiveFrame(CLOSE);
            client.expectEnd();
        }
        server.gate.take().awaitClosed();
    }

    @Test
    void worksOverTls(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates("authority");
        Path chain = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        TestCertificates.write(certificates.server("localhost"), chain, key);
        try (Listening secure = new Listening("kind", "wss", "cert", chain.toString(), "key", key.toString());
                WebSocketClient client =
                        new WebSocketClient(certificates.sockets(null), secure.listener.boundAddress())) {
            assertThat(client.upgrade("/mqtt", "mqtt")).startsWith("HTTP/1.1 101");
            client.connect(MqttVersion.V5);
            client.send(hex("30 FFFFFF7F"));
            client.expect(hex("E0 02 95 00"));
        }
    }
}
