package org.rmqtt.acme;

import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restored state beside the file that listeners read. Each certificate is valid for 90 days. */
class StateStoreTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final AcmeSettings SETTINGS = Fixtures.settings("a.example");

    @TempDir
    Path directory;

    private static String pem(String issuer, String host, int day) throws Exception {
        X509Bundle issued = Fixtures.certificate(START.plus(ofDays(day)), ofDays(90))
                .subject(issuer)
                .addSanDnsName(host)
                .buildSelfSigned();
        return issued.getCertificatePEM() + issued.getPrivateKeyPEM();
    }

    private static AcmeState state(int day) throws Exception {
        long millis = START.plus(ofDays(day)).toEpochMilli();
        return AcmeState.EMPTY
                .withAttempt(SETTINGS, millis)
                .withCertificate(pem("CN=R10,O=CA", "a.example", day), millis);
    }

    private StateStore restoreBeside(String installed) throws Exception {
        StateStore store = new StateStore(directory);
        store.merge(state(0));
        store.recover(Files.writeString(directory.resolve("acme.pem"), installed), SETTINGS);
        return store;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    CN=R10,O=CA | a.example |  60 |  70 | true  | true
                    CN=R11,O=CA | a.example |  60 | 100 | true  | true
                    CN=R10,O=CA | a.example | -10 |  70 | false | false
                    CN=R10,O=CA | b.example |  60 |  70 | false | false
                    CN=local CA | a.example |  60 |  70 | false | false
                    CN=local CA | a.example |  60 | 100 | false | true
                    """)
    void theBetterCertificateStays(
            String issuer, String host, int issuedDay, int today, boolean isAdopted, boolean stays) throws Exception {
        String installed = pem(issuer, host, issuedDay);
        StateStore store = restoreBeside(installed);

        store.install(directory.resolve("acme.pem"), START.plus(ofDays(today)));

        assertThat(store.get().pem().equals(installed)).isEqualTo(isAdopted);
        assertThat(directory.resolve("acme.pem"))
                .hasContent(stays ? installed : store.get().pem());
    }

    @Test
    void aLaterCertificateOfAnotherNodeReplacesARecoveredOne() throws Exception {
        StateStore store = restoreBeside(pem("CN=R10,O=CA", "a.example", 60));
        AcmeState later = state(61);

        store.merge(later);

        assertThat(store.get()).isEqualTo(later);
    }

    @Test
    void aDamagedFileIsOverwritten() throws Exception {
        StateStore store = restoreBeside("-----BEGIN PRIVATE KEY-----");

        store.install(directory.resolve("acme.pem"), START.plus(ofDays(100)));

        assertThat(directory.resolve("acme.pem")).hasContent(store.get().pem());
    }
}
