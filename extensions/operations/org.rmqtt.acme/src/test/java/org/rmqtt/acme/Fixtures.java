package org.rmqtt.acme;

import io.netty.pkitesting.CertificateBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Settings and certificates for the tests. */
final class Fixtures {
    private Fixtures() {}

    static AcmeSettings settings(String... hosts) {
        return AcmeSettings.of(Map.of("hosts", hosts, "accept_terms", true, "directory", "https://127.0.0.1:1/"));
    }

    static CertificateBuilder certificate(Instant start, Duration lifetime) {
        return new CertificateBuilder()
                .subject("CN=a")
                .setIsCertificateAuthority(true)
                .notBefore(start)
                .notAfter(start.plus(lifetime));
    }

    static String pem(Instant start, Duration lifetime) {
        try {
            return certificate(start, lifetime).buildSelfSigned().getCertificatePEM();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
