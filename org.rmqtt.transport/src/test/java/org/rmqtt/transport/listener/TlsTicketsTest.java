package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.transport.fixture.TestCertificates;

/** Each listener has a certificate with its name; a client that resumes a session is not shown it, and knows the one before. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "needs BoringSSL")
class TlsTicketsTest {
    private static final String SECRET = "0123456789abcdef".repeat(4);

    @TempDir
    Path directory;

    private final TestCertificates certificates = new TestCertificates("authority");

    /** A listener; clients need a certificate of an authority unless that is null. */
    private Listening listening(String name, String secret, TestCertificates authority) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name));
        TestCertificates.write(certificates.server(name), own.resolve("cert.pem"), own.resolve("key.pem"));
        (authority == null ? certificates : authority).writeAuthority(own.resolve("ca.pem"));
        return new Listening(
                "kind",
                "tls",
                "cert",
                own.resolve("cert.pem").toString(),
                "key",
                own.resolve("key.pem").toString(),
                "client_ca_certs",
                own.resolve("ca.pem").toString(),
                "cross_certificate",
                authority != null,
                "ticket_secret_file",
                secret == null
                        ? ""
                        : Files.writeString(own.resolve("secret"), secret).toString());
    }

    private static String visit(SSLSocketFactory client, Listening server, String protocol) throws IOException {
        return server.visit(client, socket -> socket.setEnabledProtocols(new String[] {protocol}));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aListenerWithTheSameSecretResumesASessionAndKnowsItsClient(String protocol) throws Exception {
        SSLSocketFactory client = (SSLSocketFactory) certificates.sockets(certificates.client("CN=device-7"));
        try (Listening first = listening("first", SECRET, certificates);
                Listening same = listening("same", SECRET + "\r\n", certificates);
                Listening other = listening("other", SECRET + "0", certificates)) {
            assertThat(visit(client, first, protocol)).isEqualTo("CN=first");
            assertThat(visit(client, same, protocol)).isEqualTo("CN=first");
            assertThat(same.gate.take().connection().info().certificate().commonName())
                    .isEqualTo("device-7");
            assertThat(visit(client, other, protocol)).isEqualTo("CN=other");
        }
    }

    @Test
    void withoutASecretAListenerResumesOnlyItsOwnSessions() throws Exception {
        SSLSocketFactory client = (SSLSocketFactory) certificates.sockets(null);
        try (Listening first = listening("first", null, null);
                Listening second = listening("second", null, null)) {
            assertThat(visit(client, first, "TLSv1.3")).isEqualTo("CN=first");
            assertThat(visit(client, second, "TLSv1.3")).isEqualTo("CN=second");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTicketIsNoWayPastTheCheckOfCertificates(boolean hasCertificate) throws Exception {
        SSLSocketFactory client =
                (SSLSocketFactory) certificates.sockets(hasCertificate ? certificates.client("CN=device-7") : null);
        try (Listening lenient = listening("lenient", SECRET, hasCertificate ? certificates : null);
                Listening strict = listening("strict", SECRET, new TestCertificates("another"))) {
            visit(client, lenient, "TLSv1.3");
            assertThatThrownBy(() -> visit(client, strict, "TLSv1.3")).isInstanceOf(IOException.class);
            assertThat(strict.gate.isIdle()).isTrue();
        }
    }

    @Test
    void aShortSecretIsNotUsedAndItsFileIsNamed() throws Exception {
        SSLSocketFactory client = (SSLSocketFactory) certificates.sockets(null);
        try (Listening first = listening("first", "letmein", null);
                Listening second = listening("second", "letmein", null)) {
            assertThat(visit(client, first, "TLSv1.3")).isEqualTo("CN=first");
            assertThat(visit(client, second, "TLSv1.3")).isEqualTo("CN=second");
            assertThat(first.listener.certificates().alarms(Instant.now()).toString())
                    .contains(directory.resolve("first/secret") + " must have 32 to 4096 bytes")
                    .doesNotContain("letmein");
        }
    }
}
