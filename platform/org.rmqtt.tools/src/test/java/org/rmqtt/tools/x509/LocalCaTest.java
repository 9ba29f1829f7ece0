package org.rmqtt.tools.x509;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalCaTest {
    private static final int DNS = 2;
    private static final int IP = 7;

    private static LocalCa ca;
    private static PublicKey key;

    @BeforeAll
    static void create() throws Exception {
        ca = LocalCa.create();
        key = ca.newKeys().getPublic();
    }

    @Test
    void theCertificateSuitsDevicesThatKnowOnlyRsaAndDnsNames() throws Exception {
        X509Certificate server = ca.issueServer(List.of("192.0.2.7", "mqtt", "::1"), key, LocalCa.DEFAULT_DAYS);

        server.verify(ca.certificate().getPublicKey());
        assertThat(server.getPublicKey().getAlgorithm()).isEqualTo("RSA");
        assertThat(server.getSigAlgName()).isEqualTo("SHA256withRSA");
        assertThat(server.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(IP, "192.0.2.7"),
                        List.of(DNS, "mqtt"),
                        List.of(IP, "0:0:0:0:0:0:0:1"),
                        List.of(DNS, "192.0.2.7"));
        assertThat(Duration.between(
                        server.getNotBefore().toInstant(), server.getNotAfter().toInstant()))
                .isLessThan(Duration.ofDays(825));
        assertThat(server.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
    }

    @Test
    void aDeviceIsNeitherAServerNorACaAndDoesNotOutliveTheCa() throws Exception {
        X509Certificate device = ca.issueDevice("pump@plant", key, 999_999_999);

        assertThat(device.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
        assertThat(device.getBasicConstraints()).isNegative();
        assertThat(device.getNotAfter()).isEqualTo(ca.certificate().getNotAfter());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "10.1", "1:2:3", "a..b"})
    void refusesAMalformedHost(String host) {
        assertThatThrownBy(() -> ca.issueServer(List.of(host), key, 1)).hasMessageStartingWith(host + " is not a");
    }

    @Test
    void aCrlOfMoreThan64KbKeepsTheEarlierEntriesAndGetsAHigherNumber() throws Exception {
        List<BigInteger> serials =
                IntStream.rangeClosed(1, 4000).mapToObj(BigInteger::valueOf).toList();

        X509CRL previous = ca.revoke(ca.emptyCrl(), serials.subList(1, 4000));
        X509CRL list = ca.revoke(previous, serials.subList(0, 1));

        list.verify(ca.certificate().getPublicKey());
        assertThat(list.getRevokedCertificates().stream()
                        .map(X509CRLEntry::getSerialNumber)
                        .sorted())
                .isEqualTo(serials);
        assertThat(Extensions.crlNumberOf(list)).isGreaterThan(Extensions.crlNumberOf(previous));
    }
}
