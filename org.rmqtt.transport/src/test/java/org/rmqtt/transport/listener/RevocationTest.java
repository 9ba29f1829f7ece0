package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.transport.codec.Bytes.hex;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.TestAuthority;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.TestClient;

/** Certificate revocation lists of a listener. */
class RevocationTest {
    @TempDir
    Path directory;

    private final TestCertificates certificates = new TestCertificates("authority");
    private final X509Bundle stolen = certificates.client("CN=stolen");
    private final X509Bundle honest = certificates.client("CN=honest");

    private Listening listening(String crl) throws IOException {
        TestCertificates.write(
                certificates.server("server"), directory.resolve("cert.pem"), directory.resolve("key.pem"));
        certificates.writeAuthority(directory.resolve("ca.pem"));
        return new Listening(
                "kind",
                "tls",
                "cert",
                directory.resolve("cert.pem").toString(),
                "key",
                directory.resolve("key.pem").toString(),
                "client_ca_certs",
                directory.resolve("ca.pem").toString(),
                "cross_certificate",
                true,
                "client_crl",
                crl,
                "client_crl_refresh",
                "1s");
    }

    private static TestClient connect(Listening server, SocketFactory sockets) throws IOException {
        TestClient client = new TestClient(sockets, server.listener.boundAddress());
        client.connect(MqttVersion.V5);
        return client;
    }

    private void replace(String name, byte[] content) throws IOException {
        Files.move(
                Files.write(directory.resolve("new"), content),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "url", "appended"})
    void aRevokedClientIsDisconnectedAndCannotResumeItsSession(String source) throws Exception {
        Path file = Files.write(directory.resolve("list.crl"), certificates.revoke(certificates.client("CN=earlier")));
        String location = Map.of(
                        "file",
                        file.toString(),
                        "url",
                        certificates.revocationUrl().toString(),
                        "appended",
                        "")
                .get(source);
        SocketFactory withTicket = certificates.sockets(stolen);
        try (Listening server = listening(location);
                TestClient thief = connect(server, withTicket);
                TestClient other = connect(server, certificates.sockets(honest))) {
            byte[] list = certificates.revoke(stolen);
            if (source.equals("file")) {
                replace("list.crl", list);
            } else if (source.equals("appended")) {
                replace(
                        "ca.pem",
                        (Files.readString(directory.resolve("ca.pem")) + "-----BEGIN X509 CRL-----\n"
                                        + Base64.getMimeEncoder().encodeToString(list) + "\n-----END X509 CRL-----\n")
                                .getBytes(StandardCharsets.US_ASCII));
            }

            thief.expect(hex("E0 02 87 00"));
            for (SocketFactory again : List.of(withTicket, certificates.sockets(stolen))) {
                try (TestClient refused = new TestClient(again, server.listener.boundAddress())) {
                    refused.expectClosed();
                }
            }
            connect(server, certificates.sockets(honest)).close();
            server.listener.close();
            other.expect(hex("E0 02 8B 00"));
        }
    }

    @Test
    void aDeviceOfAnIntermediateCaResumesItsSessionUntilThatCaIsRevoked() throws Exception {
        X509Bundle issuing =
                certificates.client(builder -> builder.subject("CN=issuing").setIsCertificateAuthority(true));
        SocketFactory withTicket = certificates.sockets(
                new TestAuthority(issuing).intermediate("below").device());
        try (Listening server = listening(certificates.revocationUrl().toString())) {
            connect(server, withTicket).close();
            try (TestClient resumed = connect(server, withTicket)) {
                certificates.revoke(issuing);
                resumed.expect(hex("E0 02 87 00"));
            }
        }
    }

    @Test
    void aListenerDoesNotOpenWithoutItsList() throws Exception {
        Path text = Files.writeString(directory.resolve("text"), "hello");
        String foreign = new TestCertificates("authority").revocationUrl().toString();

        assertThatThrownBy(
                        () -> listening(directory.resolve("absent").toString()).close())
                .hasMessageContaining("absent cannot be read");
        assertThatThrownBy(() -> listening(text.toString()).close())
                .hasMessageContaining("text is not a certificate revocation list");
        assertThatThrownBy(() -> listening(foreign).close())
                .hasMessageContaining("is not signed by a certificate of client_ca_certs");
    }
}
