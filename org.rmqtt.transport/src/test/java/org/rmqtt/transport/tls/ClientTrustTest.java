package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.transport.fixture.TestCertificates;

class ClientTrustTest {
    private final X509Bundle client = new TestCertificates("authority").client("CN=device");
    private final List<X509Certificate> chain = List.of(client.getCertificatePath());
    private final ClientTrust trust = new ClientTrust(List.of(client.getRootCertificate()), Set.of());

    @Test
    void aCertificateThatHasExpiredSinceItsFirstHandshakeIsRefused() throws CertificateException {
        Instant end = client.getCertificate().getNotAfter().toInstant();
        // the CA was issued first with the same lifetime, so it may expire a second earlier
        Instant caEnd = client.getRootCertificate().getNotAfter().toInstant();

        assertThat(trust.check(chain, caEnd.isBefore(end) ? caEnd : end)).hasSize(2);
        assertThatThrownBy(() -> trust.check(chain, end.plusSeconds(1)))
                .hasMessage("the client certificate expired at " + end);
    }

    @Test
    void aSessionWithoutACertificateIsRefusedOnlyWhereOneIsRequired() throws CertificateException {
        assertThat(new ClientTrust(List.of(), Set.of()).check(List.of(), Instant.EPOCH))
                .isEmpty();
        assertThatThrownBy(() -> trust.check(List.of(), Instant.EPOCH)).isInstanceOf(CertificateException.class);
    }
}
