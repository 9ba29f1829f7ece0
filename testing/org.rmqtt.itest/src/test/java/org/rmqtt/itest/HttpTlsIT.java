package org.rmqtt.itest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.await;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;

/** TLS of the HTTP server: it comes and goes while the broker runs, and wrong files change nothing. */
@Tag("long")
class HttpTlsIT {

    @TempDir
    Path directory;

    private static HttpClient trusting(X509Bundle certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("root", certificate.getRootCertificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    /** Jetty starts anew on a thread of its own and says nothing; a request that falls into its end has no answer. */
    private static void awaitLive(HttpClient client, String scheme, int port) throws Exception {
        URI uri = URI.create(scheme + "://127.0.0.1:" + port + "/api/v1/health/live");
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
        await("the API answers over " + scheme)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == 200);
    }

    @Test
    void itComesAndGoesAndWrongFilesChangeNothing() throws Exception {
        X509Bundle certificate = Certificates.AUTHORITY.server();
        Path certFile = certificate.toTempCertChainPem().toPath();
        Path keyFile = certificate.toTempPrivateKeyPem().toPath();
        String cert = "http.cert = \"" + certFile + "\"\n";
        String key = "http.key = \"" + keyFile + "\"\n";
        HttpClient client = trusting(certificate);
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("log.level", "\"info\"")
                .plugin("rmqtt-http-api", "")
                .start()) {
            Client witness = Client.clean("witness", broker.port());
            awaitLive(client, "http", broker.httpPort());
            String before = Files.readString(broker.config());

            Files.writeString(broker.config(), before + cert + key);
            awaitLive(client, "https", broker.httpPort());
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(directory.resolve("data/http-keystore.p12"))))
                    .isEqualTo("rw-------");

            X509Bundle renewed = new Certificates().server();
            int mark = broker.mark();
            try (Socket open = client.sslContext().getSocketFactory().createSocket("127.0.0.1", broker.httpPort())) {
                open.getOutputStream().write("GET /api/v1/health/live HTTP/1.1\r\n".getBytes(US_ASCII));
                Files.copy(renewed.toTempPrivateKeyPem().toPath(), keyFile, StandardCopyOption.REPLACE_EXISTING);
                Files.copy(renewed.toTempCertChainPem().toPath(), certFile, StandardCopyOption.REPLACE_EXISTING);
                broker.awaitLine(mark, line -> line.contains("Reloaded the certificate of the HTTP server"));
                client = trusting(renewed);
                awaitLive(client, "https", broker.httpPort());

                open.getOutputStream().write("Host: 127.0.0.1\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
                assertThat(open.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.1 200");
            }

            mark = broker.mark();
            Files.writeString(broker.config(), before + cert);
            broker.awaitLine(mark, line -> line.contains("http.cert and http.key must be set together"));
            mark = broker.mark();
            Files.writeString(broker.config(), before + cert + key.replace("http.key = \"", "http.key = \"/no"));
            broker.awaitLine(mark, line -> line.contains("http.key: /no") && line.contains("cannot be read"));
            mark = broker.mark();
            Files.writeString(broker.config(), before + cert + cert.replace("http.cert", "http.key"));
            broker.awaitLine(
                    mark, line -> line.contains("http.key: " + certFile + " is a certificate, not a private key"));
            awaitLive(client, "https", broker.httpPort());

            Files.writeString(broker.config(), before);
            awaitLive(client, "http", broker.httpPort());
            assertThat(witness.stayedConnected()).isTrue();
        }
    }

    @Test
    void aWrongKeyLeavesItClosedAndTheBrokerRunning() throws Exception {
        X509Bundle certificate = Certificates.AUTHORITY.server();
        Path keyFile = Files.writeString(directory.resolve("http.key"), certificate.getCertificatePEM());
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("http.cert", "\"" + certificate.toTempCertChainPem() + "\"")
                .key("http.key", "\"" + keyFile + "\"")
                .plugin("rmqtt-http-api", "")
                .start()) {
            broker.awaitLine(line -> line.contains("Failed to start the HTTP server")
                    && line.contains("http.key is a certificate, not a private key"));
            broker.awaitLine(line -> line.matches(" +console +closed"));
            Client.clean("client", broker.port()).disconnect();

            Files.writeString(keyFile, certificate.getPrivateKeyPEM());
            awaitLive(trusting(certificate), "https", broker.httpPort());
        }
    }

    @Test
    @Tag("soak")
    void itIsThereFromTheStart() throws Exception {
        X509Bundle certificate = Certificates.AUTHORITY.server();
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("http.cert", "\"" + certificate.toTempCertChainPem() + "\"")
                .key("http.key", "\"" + certificate.toTempPrivateKeyPem() + "\"")
                .plugin("rmqtt-http-api", "")
                .start()) {
            broker.awaitLine(line -> line.contains("console") && line.contains("https://127.0.0.1:"));
            awaitLive(trusting(certificate), "https", broker.httpPort());
        }
    }
}
