package org.rmqtt.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import com.sun.net.httpserver.HttpServer;
import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.transport.fixture.TestAuthority;
import org.rmqtt.transport.fixture.TestCertificates;

/** No bad refresh of a CRL readmits a client, and each raises an alarm. */
class CrlRefreshTest {
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final TestAuthority authority = TestAuthority.root("authority");
    private final TestAuthority other = TestAuthority.root("other");
    private final X509Bundle stolen = authority.device();
    private final X509Bundle honest = authority.device();
    private final String otherList = other.crl(1);
    private final String current = otherList + authority.crl(2, stolen);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    /** Null for status 503. */
    private volatile String served;

    private Source source = Source.URL;
    private Revocations revocations;
    private CertificateStore store;

    enum Source {
        URL,
        FILE,
        APPENDED
    }

    enum Fault {
        OLDER,
        SAME_NUMBER,
        WRONG_KEY,
        EMPTY,
        TRUNCATED,
        ISSUER_MISSING,
        EXPIRED,
        UNREACHABLE
    }

    CrlRefreshTest() throws Exception {}

    @BeforeEach
    void start() throws Exception {
        server.createContext("/moved", exchange -> {
            exchange.getResponseHeaders().add("Location", "/crl");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        server.createContext("/crl", exchange -> {
            String body = served;
            exchange.sendResponseHeaders(body == null ? 503 : 200, 0);
            exchange.getResponseBody().write(body == null ? new byte[0] : body.getBytes(US_ASCII));
            exchange.close();
        });
        server.start();
        renewCertificate();
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    private void renewCertificate() throws Exception {
        TestCertificates.write(authority.device(), directory.resolve("cert.pem"), directory.resolve("key.pem"));
    }

    private void provide(String lists) throws IOException {
        served = lists;
        Files.writeString(
                directory.resolve("ca.pem"),
                authority.bundle().getCertificatePEM()
                        + other.bundle().getCertificatePEM()
                        + (source == Source.APPENDED && lists != null ? lists : ""));
        Files.deleteIfExists(directory.resolve("list.crl"));
        if (lists != null) {
            Files.writeString(directory.resolve("list.crl"), lists);
        }
    }

    private void restart() {
        revocations = new Revocations("tls.test", directory);
        reconfigure();
    }

    private void reconfigure() {
        if (store != null) {
            store.close();
        }
        String location = source == Source.URL
                ? "http://127.0.0.1:" + server.getAddress().getPort() + "/moved"
                : directory.resolve("list.crl").toString();
        TlsSettings settings = new TlsSettings(
                directory.resolve("cert.pem"),
                directory.resolve("key.pem"),
                "",
                directory.resolve("ca.pem"),
                source == Source.APPENDED ? null : new RevocationSource(location, NEVER),
                true,
                false,
                null,
                TlsAlgorithms.DEFAULT,
                null);
        store = new CertificateStore("tls.test", settings, revocations, NEVER);
    }

    private boolean admits(X509Bundle device) {
        try {
            store.trust().check(List.of(device.getCertificate()), Instant.now());
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private String alarms() {
        return store.alarms(Instant.now()).stream()
                .map(AlarmSource.Condition::text)
                .collect(Collectors.joining("\n"));
    }

    private String content(Fault fault) throws Exception {
        return switch (fault) {
            case OLDER -> otherList + authority.crl(1);
            case SAME_NUMBER -> otherList + authority.crl(2);
            case WRONG_KEY -> otherList + TestAuthority.root("authority").crl(3);
            case EMPTY -> "";
            case TRUNCATED -> current.substring(0, current.length() - 100);
            case ISSUER_MISSING -> otherList;
            case EXPIRED -> otherList + authority.expiredCrl(3);
            case UNREACHABLE -> null;
        };
    }

    static Stream<Arguments> faults() {
        return Stream.of(Source.values())
                .flatMap(source -> Stream.of(Fault.values()).map(fault -> Arguments.of(source, fault)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aBadRefreshReadmitsNobodyAndRaisesAnAlarm(Source from, Fault fault) throws Exception {
        source = from;
        provide(current);
        restart();
        assertThat(alarms()).isEmpty();

        provide(content(fault));
        ClientTrust before = store.trust();
        store.reload();
        until("the alarm is raised", () -> store.trust() != before && !alarms().isEmpty());
        assertThat(admits(stolen)).isFalse();
        if (from != Source.APPENDED || fault != Fault.TRUNCATED) {
            reconfigure();
            assertOnlyTheStolenIsRefusedWithAnAlarm();
        }
        if (from == Source.URL) {
            restart();
            assertOnlyTheStolenIsRefusedWithAnAlarm();
        }

        provide(otherList + authority.crl(4));
        store.reload();
        until("a newer list releases the hold", () -> admits(stolen) && alarms().isEmpty());
    }

    private void assertOnlyTheStolenIsRefusedWithAnAlarm() {
        assertThat(admits(stolen)).isFalse();
        assertThat(admits(honest)).isTrue();
        assertThat(alarms()).contains("has no current CRL");
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void anExpiredListStillAddsRevocations(Source from) throws Exception {
        source = from;
        provide(current);
        restart();
        provide(otherList + authority.expiredCrl(3, honest));
        reconfigure();
        assertThat(admits(honest)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Source.class)
    void anOldCopyOfAListReadmitsNobodyAfterARestart(Source from) throws Exception {
        source = from;
        provide(current);
        restart();

        provide(otherList + authority.crl(1));
        restart();
        assertOnlyTheStolenIsRefusedWithAnAlarm();

        provide(otherList + authority.crl(3));
        restart();
        assertThat(admits(stolen)).isTrue();
    }

    @Test
    void aListThatCannotBeVerifiedOnlyAddsRevocations() throws Exception {
        source = Source.FILE;
        TestAuthority intermediate = authority.intermediate("intermediate");
        X509Bundle device = intermediate.device();
        provide(intermediate.crl(1, device));
        restart();
        provide(TestAuthority.root("intermediate").crl(2));
        reconfigure();
        assertThatThrownBy(() -> store.trust().check(List.of(device.getCertificatePath()), Instant.now()))
                .hasMessageContaining("revoked");
    }

    @Test
    void aListThatExpiresBetweenRefreshesRaisesTheAlarm() throws Exception {
        provide(current);
        restart();
        assertThat(store.alarms(Instant.now().plus(Duration.ofDays(31))))
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.text()).contains("expired at"));
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void aCertificateIsRenewedWhileTheUrlIsDown() throws Exception {
        provide(current);
        restart();
        SslContext before = store.context();
        provide(null);
        renewCertificate();
        store.reload();
        until("the new certificate is used", () -> store.context() != before);
        assertOnlyTheStolenIsRefusedWithAnAlarm();
    }

    @Test
    void aRevocationAppliesWhileTheCertificateIsInvalid() throws Exception {
        source = Source.FILE;
        provide(current);
        restart();
        Files.writeString(directory.resolve("key.pem"), "");
        provide(otherList + authority.crl(3, stolen, honest));
        store.reload();
        until("the device is revoked", () -> !admits(honest));
        assertThat(alarms()).contains("failed to reload the certificate");
    }

    @Test
    void aListenerDoesNotOpenWithCorruptStoredLists() throws Exception {
        provide(current);
        restart();
        Path file = directory.resolve("crl/tls.test.bin");
        byte[] content = Files.readAllBytes(file);
        content[content.length - Long.BYTES - 1] ^= 1;
        Files.write(file, content);
        assertThatThrownBy(this::restart).hasMessageContaining("checksum mismatch");
    }
}
