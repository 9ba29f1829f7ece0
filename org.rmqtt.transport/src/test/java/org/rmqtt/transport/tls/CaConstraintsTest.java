package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.tls.CaBundle;

/** The dates and constraints of a CA apply wherever its certificate comes from: the CA file, the client, or both. */
class CaConstraintsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Map<String, X509Bundle> ISSUED = new HashMap<>();
    private static final Map<String, X509Certificate> CERTIFICATES = new HashMap<>();

    private static CertificateBuilder device(String subject) {
        return new CertificateBuilder()
                .algorithm(CertificateBuilder.Algorithm.ecp256)
                .subject(subject)
                .notBefore(NOW.minus(YEAR))
                .notAfter(NOW.plus(YEAR));
    }

    private static CertificateBuilder authority(String name) {
        return device("CN=" + name).setIsCertificateAuthority(true);
    }

    private static X509Bundle issued(String name) {
        return Objects.requireNonNull(ISSUED.get(name), name);
    }

    private static void issue(String name, CertificateBuilder builder, String issuer) throws Exception {
        ISSUED.put(name, issuer.isEmpty() ? builder.buildSelfSigned() : builder.buildIssuedBy(issued(issuer)));
    }

    /** Certifies the key of an existing CA again. */
    private static void reissue(String name, String existing, String issuer) throws Exception {
        issue(name, authority(existing).publicKey(issued(existing).getKeyPair().getPublic()), issuer);
    }

    @BeforeAll
    static void issueAll() throws Exception {
        GeneralSubtree partner = new GeneralSubtree(new GeneralName(new X500Name("O=Partner")));
        byte[] onlyPartner = new NameConstraints(new GeneralSubtree[] {partner}, null).getEncoded();
        String constraints = Extension.nameConstraints.getId();
        issue("root", authority("root"), "");
        issue("other", authority("other"), "");
        issue("expired-root", authority("expired-root").notAfter(NOW.minusSeconds(1)), "");
        issue("issuing", authority("issuing"), "root");
        issue("expired", authority("expired").notAfter(NOW.minusSeconds(1)), "root");
        issue("future", authority("future").notBefore(NOW.plusSeconds(1)), "root");
        issue("partner", authority("partner").addExtensionOctetString(constraints, true, onlyPartner), "root");
        issue("last", authority("last").setPathLengthConstraint(OptionalInt.of(0)), "root");
        issue("too-deep", authority("too-deep"), "last");
        issue("orphan", authority("orphan"), "expired");
        reissue("renewed", "expired", "root");
        reissue("unconstrained", "partner", "root");
        reissue("root-by-other", "root", "other");
        reissue("other-by-root", "other", "root");
        for (String authority : List.of(
                "root", "expired-root", "issuing", "expired", "future", "partner", "last", "too-deep", "orphan")) {
            issue("of-" + authority, device("CN=device,O=Plant"), authority);
        }
        issue("inside", device("CN=device,O=Partner"), "partner");
        ISSUED.forEach((name, bundle) -> CERTIFICATES.put(name, bundle.getCertificate()));
        CERTIFICATES.put("self-signed", selfSignedDevice(issued("inside").getKeyPair()));
    }

    /** Netty's builder signs only CAs with their own key. */
    private static X509Certificate selfSignedDevice(KeyPair keys) throws Exception {
        X500Name name = new X500Name("CN=self-signed");
        Date start = Date.from(NOW.minus(YEAR));
        Date end = Date.from(NOW.plus(YEAR));
        return new JcaX509CertificateConverter()
                .getCertificate(
                        new JcaX509v3CertificateBuilder(name, BigInteger.ONE, start, end, name, keys.getPublic())
                                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    private static List<X509Certificate> certificates(String names) {
        return Stream.of(names.split(" "))
                .map(name -> Objects.requireNonNull(CERTIFICATES.get(name), name))
                .toList();
    }

    private static List<ClientTrust.Serial> check(String file, String sent) throws CertificateException {
        return new ClientTrust(certificates(file), Set.of()).check(certificates(sent), NOW);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    root expired        | of-expired           | depends on the CA CN=expired, which expired at 2029-12-31T23:59:59Z
                    root expired        | of-expired expired   | CN=expired, which expired
                    root                | of-expired expired   | CN=expired, which expired
                    expired             | of-expired           | CN=expired, which expired
                    orphan expired root | of-orphan            | CN=expired, which expired
                    expired-root other  | of-expired-root      | CN=expired-root, which expired
                    root future         | of-future            | CN=future, which is not valid before
                    root partner        | of-partner           | violates the name constraints of the CA CN=partner
                    root                | of-partner partner   | name constraints
                    partner             | of-partner partner   | name constraints
                    root last too-deep  | of-too-deep          | violates the path length constraint of the CA CN=last
                    last                | of-too-deep too-deep | path length constraint
                    issuing             | of-root root         | is not issued by a trusted CA
                    """)
    void refuses(String file, String sent, String reason) {
        assertThatThrownBy(() -> check(file, sent))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    root issuing expired        | of-issuing
                    issuing root                | of-issuing issuing root
                    issuing                     | of-issuing
                    issuing                     | of-issuing issuing root
                    root partner                | inside
                    partner                     | inside partner
                    partner unconstrained       | of-partner
                    last                        | of-last
                    root expired renewed        | of-expired expired
                    expired renewed             | of-expired
                    root expired                | of-expired renewed
                    root-by-other other-by-root | of-root
                    root root-by-other          | of-root
                    self-signed                 | self-signed
                    root self-signed            | self-signed
                    of-issuing                  | of-issuing issuing
                    of-issuing issuing root     | of-issuing
                    """)
    void admits(String file, String sent) throws CertificateException {
        assertThat(check(file, sent))
                .startsWith(ClientTrust.Serial.of(certificates(sent).get(0)));
    }

    @Test
    void anExpiredCaOfTheFileIsNamedInAWarning() {
        assertThat(new CaBundle(certificates("root expired")).warnings(NOW))
                .containsExactly(
                        "CN=expired expired at 2029-12-31T23:59:59Z; certificates that depend on it are refused");
    }
}
