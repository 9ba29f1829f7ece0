package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.transport.codec.Bytes;

/** Which clients get the second certificate, and when nobody does. */
class EcdsaCertificateTest {
    private static final ClientHello MODERN = Hellos.parsed("1301", "001D", "0403 0804", Hellos.TLS_1_3);

    private static X509Bundle root;
    private static X509Bundle rsa;

    @TempDir
    Path directory;

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @BeforeAll
    static void issue() throws Exception {
        root = ca("root").rsa2048().buildSelfSigned();
        rsa = server("mqtt").rsa2048().buildIssuedBy(root);
    }

    private static CertificateBuilder ca(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name).setIsCertificateAuthority(true);
    }

    private static CertificateBuilder server(String host) {
        return new CertificateBuilder().ecp256().subject("CN=broker").addSanDnsName(host);
    }

    private static KeyMaterial material(X509Bundle bundle) {
        return new KeyMaterial(bundle.getKeyPair().getPrivate(), bundle.getCertificatePathList());
    }

    private Path write(String name, X509Bundle bundle) throws Exception {
        return Files.writeString(directory.resolve(name), bundle.getCertificatePathPEM() + bundle.getPrivateKeyPEM());
    }

    private TlsSettings settings(X509Bundle ecdsa, TlsAlgorithms algorithms) throws Exception {
        Path first = write("rsa.pem", rsa);
        Path second = write("ecdsa.pem", ecdsa);
        return new TlsSettings(
                first, first, "", null, null, false, false, null, algorithms, new EcdsaFiles(second, second));
    }

    private EcdsaCertificate load(X509Bundle ecdsa, TlsAlgorithms algorithms) throws Exception {
        TlsSettings settings = settings(ecdsa, algorithms);
        EcdsaCertificate certificate = new EcdsaCertificate("tls.test", settings);
        certificate.reload(material(rsa), List.of());
        return certificate;
    }

    private EcdsaCertificate load(X509Bundle ecdsa) throws Exception {
        return load(ecdsa, TlsAlgorithms.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # version of the client | its suites | groups | signatures | tls_versions | ciphers | gets ECDSA
            1.3 | 1301           | 001D      | 0804 0403 | ''  | ''                          | true
            1.3 | 1301 C02B      | 001D 0017 | 0804 0503 | ''  | ''                          | false
            1.3 | 1301           | 001D      | 0804 0403 | ''  | ECDHE-RSA-AES128-GCM-SHA256 | true
            1.3 | 1301 C02F      | 001D 0017 | 0804 0403 | 1.2 | ''                          | false
            1.2 | C02F C02B      | 001D 0017 | 0401 0403 | ''  | ''                          | true
            1.2 | C02F           | 0017      | 0401 0403 | ''  | ''                          | false
            1.2 | C02F C02B      | 001D      | 0401 0403 | ''  | ''                          | false
            1.2 | C02F C02B      | ''        | 0401 0403 | ''  | ''                          | false
            1.2 | C02F C02B      | 0017      | 0401      | ''  | ''                          | false
            1.2 | C02F C02B      | 0017      | ''        | ''  | ''                          | false
            1.2 | C013 C009 C0AE | 0017      | 0401 0403 | ''  | ''                          | false
            1.2 | C013 C009      | 0017      | 0401 0403 | ''  | ECDHE-ECDSA-AES128-SHA      | true
            1.2 | C02F C02B      | 0017      | 0401 0403 | ''  | ECDHE-RSA-AES128-GCM-SHA256 | false
            """)
    void clientAndListenerMustBothAllowIt(
            String version,
            String suites,
            String groups,
            String signatures,
            String versions,
            String ciphers,
            boolean isServed)
            throws Exception {
        EcdsaCertificate certificate =
                load(server("mqtt").buildIssuedBy(root), TlsAlgorithms.of(List.of(versions), List.of(ciphers)));
        ClientHello hello = Hellos.parsed(suites, groups, signatures, version.equals("1.3") ? Hellos.TLS_1_3 : "");

        assertThat(certificate.problem(now)).isEmpty();
        assertThat(certificate.contextFor(hello, now) != null).isEqualTo(isServed);
    }

    @Test
    void onlyAMaximumFragmentLengthNeedsTheJdk() throws Exception {
        EcdsaCertificate certificate = load(server("mqtt").buildIssuedBy(root));
        ClientHello small = Hellos.parsed("C02B", "0017", "0403", "0001 0001 01");

        assertThat(certificate.contextFor(MODERN, now) instanceof OpenSslContext)
                .isEqualTo(OpenSsl.isAvailable());
        assertThat(certificate.contextFor(small, now)).isNotNull().isNotInstanceOf(OpenSslContext.class);
    }

    @Test
    void aClientMustSupportTheSignaturesOfAnIntermediateCa() throws Exception {
        X509Bundle intermediate =
                ca("P-384").algorithm(CertificateBuilder.Algorithm.ecp384).buildIssuedBy(root);
        EcdsaCertificate certificate = load(server("mqtt").buildIssuedBy(intermediate, "SHA384withECDSA"));
        String onlyRsaInCertificates = Hellos.TLS_1_3 + "0032 0004 0002 0401";

        assertThat(List.of(
                        MODERN,
                        Hellos.parsed("C02B", "0017", "0403 0503", ""),
                        Hellos.parsed("1301", "001D", "0403 0503", onlyRsaInCertificates)))
                .allMatch(hello -> certificate.contextFor(hello, now) == null);
        assertThat(List.of(
                        Hellos.parsed("C02B", "0017 0018", "0403 0503", ""),
                        Hellos.parsed("1301", "001D", "0403 0503", Hellos.TLS_1_3)))
                .allMatch(hello -> certificate.contextFor(hello, now) != null);
    }

    private void assertUnused(EcdsaCertificate certificate, Instant time, String cause) {
        assertThat(certificate.contextFor(MODERN, time)).isNull();
        assertThat(certificate.firstToExpire(time)).isEmpty();
        assertThat(certificate.problem(time).orElseThrow())
                .contains("ecdsa.pem", cause, "all clients get the certificate of cert");
    }

    @Test
    void aCertificateThatClientsOfTheFirstMayRejectIsNotUsed() throws Exception {
        assertUnused(load(server("other").buildIssuedBy(root)), now, "lacks these names of cert: mqtt");
        assertUnused(load(server("mqtt").buildIssuedBy(ca("other").buildSelfSigned())), now, "another CA");
        assertUnused(
                load(server("mqtt")
                        .algorithm(CertificateBuilder.Algorithm.ecp384)
                        .buildIssuedBy(root)),
                now,
                "not an ECDSA P-256 key");
        assertUnused(load(rsa), now, "not an ECDSA P-256 key");
    }

    private static KeyMaterial withExtension(String oid, String value, X509Bundle issuer) throws Exception {
        return material(server("mqtt")
                .addExtensionOctetString(oid, false, Bytes.hex(value))
                .buildIssuedBy(issuer));
    }

    @Test
    void twoCasOfOneNameDifferByTheirKeyIdentifiers() throws Exception {
        KeyMaterial first = withExtension("2.5.29.35", "3004 8002 AAAA", root);

        assertThat(EcdsaPairing.problem(first, withExtension("2.5.29.35", "3004 8002 BBBB", root)))
                .isPresent();
        assertThat(EcdsaPairing.problem(first, withExtension("2.5.29.35", "3007 8002 AAAA 820101", root)))
                .isEmpty();
    }

    @Test
    void publicCertificatesMayHaveDifferentRoots() throws Exception {
        String timestamps = "1.3.6.1.4.1.11129.2.4.2";
        KeyMaterial second = withExtension(timestamps, "04020000", ca("other").buildSelfSigned());

        assertThat(EcdsaPairing.problem(withExtension(timestamps, "04020000", root), second))
                .isEmpty();
        assertThat(EcdsaPairing.problem(material(rsa), second)).isPresent();
    }

    @Test
    void itIsServedOnlyWhileItIsValid() throws Exception {
        Instant end = now.plus(Duration.ofHours(1));
        EcdsaCertificate certificate =
                load(server("mqtt").notBefore(now).notAfter(end).buildIssuedBy(root));

        assertThat(certificate.contextFor(MODERN, end)).isNotNull();
        assertUnused(certificate, end.plusSeconds(1), "expired at " + end);
        assertUnused(certificate, now.minusSeconds(1), "is not valid before");
        assertThat(certificate.problem(now.minusSeconds(1)).orElseThrow()).endsWith("Check the system clock");
    }

    @Test
    void aBrokenFileLeavesThePreviousCertificateWhileThatMatchesTheFirst() throws Exception {
        EcdsaCertificate certificate = load(server("mqtt").buildIssuedBy(root));
        SslContext before = certificate.contextFor(MODERN, now);
        Files.writeString(directory.resolve("ecdsa.pem"), "broken");

        certificate.reload(material(rsa), List.of());
        assertThat(certificate.contextFor(MODERN, now))
                .as("with the current client CAs and ticket secret")
                .isNotNull()
                .isNotSameAs(before);
        assertThat(certificate.problem(now).orElseThrow()).contains("the previous ECDSA certificate stays active");

        certificate.reload(material(server("renamed").buildIssuedBy(root)), List.of());
        assertUnused(certificate, now, "ecdsa_cert");
    }

    @Test
    void theListenerReportsTheEarlierExpiry() throws Exception {
        Instant end = now.plus(Duration.ofHours(1));
        TlsSettings settings = settings(server("mqtt").notAfter(end).buildIssuedBy(root), TlsAlgorithms.DEFAULT);

        try (CertificateStore store =
                new CertificateStore("tls.test", settings, new Revocations("tls.test", null), Duration.ofDays(1))) {
            assertThat(store.end()).isEqualTo(end);
            assertThat(store.alarms(now)).isEmpty();
            assertThat(store.alarms(end.plusSeconds(1))).hasSize(1);
        }
    }
}
