package org.rmqtt.launcher.init;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCaTest {
    private static final int DNS = 2;
    private static final int IP = 7;

    @Test
    void theCertificateSuitsDevicesThatKnowOnlyRsaAndDnsNames(@TempDir Path directory) throws Exception {
        String pem =
                LocalCa.issue(List.of("192.0.2.7", "mqtt", "::1"), directory).certificate();
        X509Certificate server = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(US_ASCII)));

        assertThat(server.getPublicKey().getAlgorithm()).isEqualTo("RSA");
        assertThat(server.getSigAlgName()).isEqualTo("SHA256withRSA");
        assertThat(server.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(IP, "192.0.2.7"),
                        List.of(DNS, "mqtt"),
                        List.of(IP, "0:0:0:0:0:0:0:1"),
                        List.of(DNS, "192.0.2.7"));
    }
}
