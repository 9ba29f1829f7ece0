package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordsTest {
    @ParameterizedTest
    @CsvSource({"nats://user:pass?word@host:4222, nats://host:4222", "wss://host/mqtt?token=secret, wss://host/mqtt"})
    void aServerIsShownWithoutCredentialsAndQuery(String servers, String shown) {
        assertThat(Words.servers(servers)).isEqualTo(shown);
    }

    @Test
    void aCertificateOutsideItsValidityPointsToTheClock() {
        Throwable early = new CertificateNotYetValidException("NotBefore: 2027");
        Throwable late = new CertificateExpiredException("NotAfter: 2029");

        assertThat(Words.of(new IOException("PKIX path validation failed", early)))
                .contains("server's certificate is not valid yet", "2027", "clock");
        assertThat(Words.of(late)).contains("server's certificate has expired", "2029", "clock");
    }
}
