package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.transport.fixture.TestAuthority;
import org.rmqtt.transport.tls.CertificateStore;
import org.rmqtt.transport.tls.Revocations;
import org.rmqtt.transport.tls.TlsFilesCheck;
import org.rmqtt.transport.tls.TlsSettings;

/** A listener without {@code client_ca_certs} trusts its own chain for clients only if that is private. */
class PublicCertificateTest {
    private static final String POLICIES = "2.5.29.32";

    /** The policy 2.23.140.1.2.1, as in a certificate of Let's Encrypt. */
    private static final String DOMAIN_VALIDATED = "300a3008060667810c010201";

    /** The policy 1.3.6.1.4.1.32473. */
    private static final String PRIVATE_POLICY = "300c300a06082b0601040181fd59";

    private static final String REFUSAL = "cross_certificate requires client_ca_certs";

    @TempDir
    Path directory;

    private final TestAuthority authority = TestAuthority.root("root").intermediate("issuer");

    PublicCertificateTest() throws Exception {}

    /** One file for the chain and the key, as {@code rmqtt-acme} writes it. */
    private Path file() {
        return directory.resolve("acme.pem");
    }

    private X509Bundle write(String extension, String value) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .ecp256()
                .subject("CN=broker")
                .addExtensionOctetString(extension, false, HexFormat.of().parseHex(value))
                .buildIssuedBy(authority.bundle());
        Files.writeString(file(), own.getCertificatePathPEM() + own.getPrivateKeyPEM());
        return own;
    }

    private TlsSettings settings(Path clientCas, boolean requiresClient) {
        return new TlsSettings(
                file(), file(), "", clientCas, null, requiresClient, false, null, TlsAlgorithms.DEFAULT, null);
    }

    private CertificateStore open(TlsSettings settings) {
        return new CertificateStore("tls.test", settings, new Revocations("tls.test", directory), Duration.ofDays(1));
    }

    private List<Finding> check(TlsSettings settings) {
        Map<String, Object> keys = Map.of("kind", "tls", "cert", file().toString(), "key", file().toString());
        return TlsFilesCheck.findings(
                KeySchema.of(ListenerConfig.class).read(keys).settings(), settings);
    }

    @ParameterizedTest
    @CsvSource({POLICIES + "," + DOMAIN_VALIDATED, "1.3.6.1.4.1.11129.2.4.2, 04020000"})
    void aPublicCertificateIsRefusedAtTheStartAndByTheCheck(String extension, String value) throws Exception {
        write(extension, value);

        assertThatThrownBy(() -> open(settings(null, true))).hasMessageContainingAll(REFUSAL, "acme.pem", "CN=issuer");
        assertThat(check(settings(null, true))).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.INVALID);
            assertThat(finding.toString()).contains(REFUSAL);
        });
    }

    @Test
    void aPublicCertificateWorksWithClientCasOrWithoutClientCertificates() throws Exception {
        write(POLICIES, DOMAIN_VALIDATED);
        Path cas = Files.writeString(
                directory.resolve("ca.pem"),
                TestAuthority.root("devices").bundle().getCertificatePEM());

        for (TlsSettings settings : List.of(settings(cas, true), settings(null, false))) {
            assertThat(check(settings)).isEmpty();
            open(settings).close();
        }
    }

    @Test
    void aPrivateChainAdmitsItsClientsAndStaysActiveIfAPublicOneReplacesIt() throws Exception {
        write(POLICIES, PRIVATE_POLICY);
        assertThat(check(settings(null, true))).isEmpty();
        try (CertificateStore store = open(settings(null, true))) {
            SslContext before = store.context();

            write(POLICIES, DOMAIN_VALIDATED);
            store.reload();

            until(
                    "the reload raises an alarm",
                    () -> store.alarms(Instant.now()).toString(),
                    text -> text.contains(REFUSAL));
            assertThat(store.context()).isSameAs(before);
            assertThat(store.trust().check(List.of(authority.device().getCertificate()), Instant.now()))
                    .isNotEmpty();
        }
    }

    @Test
    void findsASystemRootThatWasAppendedToAPrivateChain() throws Exception {
        TrustManagerFactory system = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        system.init((KeyStore) null);
        X509Certificate root = ((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()[0];
        X509Bundle own = write(POLICIES, PRIVATE_POLICY);
        X509Certificate otherPrivate = TestAuthority.root("devices").bundle().getCertificate();
        TlsSettings settings = settings(null, true);
        KeyMaterial withPrivate =
                new KeyMaterial(own.getKeyPair().getPrivate(), List.of(own.getCertificate(), otherPrivate));
        KeyMaterial withRoot = new KeyMaterial(withPrivate.key(), List.of(own.getCertificate(), otherPrivate, root));

        assertThat(settings.trusted(withPrivate)).contains(otherPrivate);
        assertThatThrownBy(() -> settings.trusted(withRoot)).hasMessageContaining(REFUSAL);
    }
}
