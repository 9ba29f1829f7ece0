package org.rmqtt.transport.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.connect;
import static org.rmqtt.transport.codec.Bytes.packet;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.TestClient;

/** OpenSSL's client rejects a record that exceeds the negotiated length. */
@Tag("long")
class MaxFragmentLengthTest {
    @TempDir
    Path directory;

    private Listening server;

    @BeforeEach
    void listen() throws Exception {
        Path cert = directory.resolve("cert");
        Path key = directory.resolve("key");
        TestCertificates.write(new TestCertificates("authority").server("server"), cert, key);
        server = new Listening("kind", "tls", "cert", cert.toString(), "key", key.toString());
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** The output of a client that the server disconnects. */
    private byte[] openssl(String options, byte[] input) throws Exception {
        Path output = directory.resolve("output");
        String command = "openssl s_client -connect 127.0.0.1:"
                + server.listener.boundAddress().getPort() + " " + options;
        Process client = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            client.getOutputStream().write(input);
            client.getOutputStream().flush();
            assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return Files.readAllBytes(output);
        } finally {
            client.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"-tls1_2, 512", "-tls1_2, 4096", "-tls1_3, 512", "-tls1_3, 2048"})
    void theLengthAppliesToNewAndResumedSessions(String version, int length) throws Exception {
        byte[] publish = packet(0x30, "t", new byte[5000]);
        byte[] input = Bytes.of(connect(MqttVersion.V3_1_1), publish, packet(0xE0));
        String options = version + " -ign_eof -tlsextdebug -maxfraglen " + length;

        byte[] first = openssl(options + " -sess_out session", input);
        assertThat(first).containsSequence(publish).asString(US_ASCII).contains("max fragment length");
        byte[] resumed = openssl(options + " -sess_in session", input);
        assertThat(resumed).containsSequence(publish).asString(US_ASCII).contains("max fragment length", "Reused");
    }

    @Test
    void tls12HasNoTicketsAndNoRenegotiation() throws Exception {
        assertThat(openssl("-tls1_2 -msg -maxfraglen 512", Bytes.raw("R\n")))
                .asString(US_ASCII)
                .contains("RENEGOTIATING")
                .containsOnlyOnce("ServerHelloDone")
                .doesNotContain("NewSessionTicket");
    }

    @Test
    void aHandshakeMessageThatFitsHasARecordOfItsOwn() throws Exception {
        // ECDHE-ECDSA-AES128-GCM-SHA256 with P-256 and SHA-256, and a length of 1,024
        byte[] hello = Bytes.hex("16 0303 0044 01 000040 0303" + "00".repeat(32) + "00 0002C02B 0100"
                + "0015 000A000400020017 000D000400020403 0001000102");
        try (TestClient client = new TestClient(server.listener.boundAddress())) {
            for (byte each : hello) {
                client.send(new byte[] {each});
            }
            // ServerHello, Certificate, ServerKeyExchange and ServerHelloDone
            for (int type : List.of(2, 11, 12, 14)) {
                int length = ByteBuffer.wrap(client.receive(5)).getChar(3);
                assertThat(ByteBuffer.wrap(client.receive(length)).getInt()).isEqualTo((type << 24) | (length - 4));
            }
        }
    }
}
