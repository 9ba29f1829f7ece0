package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.toolbox.AcmeUtils;

/** What Debian's Pebble cannot show. */
class AcmeClientTest {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String base = "http://127.0.0.1:" + server.getAddress().getPort();
    private final AtomicInteger failures = new AtomicInteger();

    AcmeClientTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void serve(String path, String json) {
        server.createContext(path, exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
            exchange.close();
        });
    }

    @Test
    void renewalInformationIsFetchedByTheIdentifierThatAcme4jComputes() throws Exception {
        X509Bundle issued = new CertificateBuilder()
                .subject("CN=a")
                .setIsCertificateAuthority(true)
                .serial(new BigInteger("87654321", 16))
                .addExtensionOctetString("2.5.29.35", false, HexFormat.of().parseHex("30068004fbffbf01"))
                .buildSelfSigned();
        serve("/dir", "{\"renewalInfo\": \"" + base + "/ari\"}");
        serve(
                "/ari/" + AcmeUtils.getRenewalUniqueIdentifier(issued.getCertificate()),
                "{\"suggestedWindow\": {\"start\": \"2030-01-02T00:00:00Z\", \"end\": \"2030-01-03T00:00:00Z\"}}");
        AcmeSettings settings =
                new AcmeSettings(List.of("a"), URI.create(base + "/dir"), "", "", "", Duration.ZERO, "");
        AcmeState state = AcmeState.EMPTY.withAttempt(settings, 1).withCertificate(issued.getCertificatePEM(), 2);

        assertThat(new AcmeClient(Path::of).advice(settings, state).window())
                .contains(new RenewalSchedule.Window(
                        Instant.parse("2030-01-02T00:00:00Z"), Instant.parse("2030-01-03T00:00:00Z")));
    }

    /** A renewal, whose order names the certificate that it replaces. One path fails. */
    private Throwable failedOrder(String path, int status, String problem, String retryAfter) throws Exception {
        serve(
                "/dir",
                "{'newNonce': 'B/nonce', 'newAccount': 'B/account', 'newOrder': 'B/order', 'renewalInfo': 'B/ari'}"
                        .replace("B", base)
                        .replace('\'', '"'));
        server.createContext("/", exchange -> {
            boolean fails = exchange.getRequestURI().getPath().equals(path);
            Headers headers = exchange.getResponseHeaders();
            headers.add("Replay-Nonce", "AAAA");
            headers.add("Location", base + "/account/1");
            headers.add(
                    "Content-Type",
                    !fails ? "application/json" : problem.isEmpty() ? "text/html" : "application/problem+json");
            if (fails) {
                failures.incrementAndGet();
                headers.add("Retry-After", retryAfter);
            }
            boolean hasBody = !exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(fails ? status : 200, hasBody ? 0 : -1);
            if (hasBody) {
                exchange.getResponseBody()
                        .write(("{\"type\": \"urn:ietf:params:acme:error:" + problem + "\", \"detail\": \"busy\"}")
                                .getBytes(UTF_8));
            }
            exchange.close();
        });
        AcmeSettings settings =
                new AcmeSettings(List.of("a"), URI.create(base + "/dir"), "", "", "", Duration.ZERO, "");
        String pem = Fixtures.certificate(Instant.EPOCH, Duration.ofDays(1))
                .addExtensionOctetString("2.5.29.35", false, HexFormat.of().parseHex("30068004fbffbf01"))
                .buildSelfSigned()
                .getCertificatePEM();
        AcmeState state = AcmeState.EMPTY.withAttempt(settings, 1).withCertificate(pem, 2);
        return catchThrowable(() -> new AcmeClient(Path::of).order(settings, state));
    }

    @ParameterizedTest
    @CsvSource({"/order, 503, serverInternal", "/order, 429, rateLimited", "/account, 503, ''", "/nonce, 503, ''"})
    void theRetryAfterOfAnyErrorEndsTheOrder(String path, int status, String problem) throws Exception {
        assertThat(failedOrder(path, status, problem, "Tue, 01 Jan 2030 00:00:00 GMT"))
                .isInstanceOfSatisfying(
                        Authority.RetryLaterException.class,
                        later -> assertThat(later.retryAfter).isEqualTo("2030-01-01T00:00:00Z"));
        assertThat(failures).hasValue(1);
    }

    @Test
    void aMalformedRetryAfterDoesNotHideTheError() throws Exception {
        assertThat(failedOrder("/order", 503, "serverInternal", "soon")).hasMessage("busy");
    }

    @Test
    void aStalledBodyTimesOut() throws Exception {
        server.createContext("/dir", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        Session session = new Session(URI.create(base + "/dir"), new BoundedProvider(SSLContext.getDefault()));
        session.networkSettings().setTimeout(Duration.ofMillis(500));

        assertThatThrownBy(session::getMetadata).hasCauseInstanceOf(HttpTimeoutException.class);
    }
}
