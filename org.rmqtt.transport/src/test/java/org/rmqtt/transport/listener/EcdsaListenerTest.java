package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.TestCertificates;
import org.rmqtt.transport.fixture.TestClient;

/** A listener with both certificates. A client selects its TLS version and key type by its only cipher suite. */
class EcdsaListenerTest {
    private static final String TLS_1_3 = "TLS_AES_128_GCM_SHA256";
    private static final String ECDSA = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    private static final String RSA = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

    private static final TestCertificates CA = new TestCertificates("authority");
    private static final X509Bundle RSA_CERTIFICATE = CA.server("rsa", CertificateBuilder.Algorithm.rsa2048);
    private static final X509Bundle NEW_RSA_CERTIFICATE = CA.server("new rsa", CertificateBuilder.Algorithm.rsa2048);

    @TempDir
    Path directory;

    private final Map<String, Object> keys = new HashMap<>(Map.of("kind", "tls", "addr", "127.0.0.1:0"));

    @BeforeEach
    void writeCertificates() throws IOException {
        write("cert", RSA_CERTIFICATE);
        keys.put("key", keys.get("cert"));
        write("ecdsa_cert", CA.server("ecdsa"));
    }

    private void write(String key, String content) throws IOException {
        keys.put(key, Files.writeString(directory.resolve(key), content).toString());
    }

    private void write(String key, X509Bundle bundle) throws IOException {
        write(key, bundle.getCertificatePathPEM() + bundle.getPrivateKeyPEM());
    }

    private void requireClientsOf(TestCertificates authority) throws IOException {
        authority.writeAuthority(directory.resolve("ca"));
        keys.put("client_ca_certs", directory.resolve("ca").toString());
        keys.put("cross_certificate", true);
    }

    private Listening listen() {
        return new Listening(keys.entrySet().stream()
                .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
                .toArray());
    }

    /** The subject of the session's server. A resumed session has that of its first handshake. */
    private static String visit(SocketFactory client, Listening server, String suite) throws IOException {
        return server.visit(client, socket -> socket.setEnabledCipherSuites(new String[] {suite}));
    }

    private static String served(Listening server, String suite) throws Exception {
        return visit(CA.sockets(null), server, suite);
    }

    private static String alarms(Listening server) {
        return server.listener.certificates().alarms(Instant.now()).toString();
    }

    private List<Finding> check() {
        return new ListenerCheck()
                .checkUsable(KeySchema.of(ListenerConfig.class).read(keys).settings(), Path::of);
    }

    /** A listener that names a TLS 1.3 suite uses the JDK's engine. */
    @ParameterizedTest
    @ValueSource(strings = {"", TLS_1_3 + ":" + ECDSA + ":" + RSA})
    void eachClientGetsACertificateThatItSupports(String ciphers) throws Exception {
        keys.put("ciphers", ciphers);
        keys.put("key_password", "ignored for keys that are not encrypted");
        assertThat(check()).isEmpty();
        try (Listening server = listen()) {
            assertThat(served(server, TLS_1_3)).isEqualTo("CN=ecdsa");
            assertThat(served(server, ECDSA)).isEqualTo("CN=ecdsa");
            assertThat(served(server, RSA)).isEqualTo("CN=rsa");
        }
    }

    @Test
    void webSocketClientsGetItToo() throws Exception {
        keys.put("kind", "wss");
        // RSA cannot serve these
        keys.put("tls_versions", "1.2");
        keys.put("ciphers", ECDSA);
        try (Listening server = listen();
                TestClient client = server.client("wss", CA.sockets(null))) {
            client.connect(MqttVersion.V5);
        }
    }

    @Test
    void aQuicListenerIgnoresIt() {
        assertThat(Listening.settings("kind", "quic", "cert", "a", "key", "a", "ecdsa_cert", "b")
                        .tls()
                        .ecdsa())
                .isNull();
    }

    @Test
    void eachPairIsReloadedWhileTheOtherIsBroken() throws Exception {
        write("ecdsa_cert", "broken");
        assertThat(check()).extracting(Finding::kind).containsExactly(Finding.Kind.WARNING);
        try (Listening server = listen()) {
            assertThat(served(server, TLS_1_3)).isEqualTo("CN=rsa");
            assertThat(alarms(server)).contains("cannot use ecdsa_cert");

            write("cert", NEW_RSA_CERTIFICATE);
            until("cert is reloaded", () -> served(server, TLS_1_3).equals("CN=new rsa"));

            write("cert", "broken");
            write("ecdsa_cert", CA.server("fixed"));
            until("ecdsa_cert is reloaded", () -> served(server, TLS_1_3).equals("CN=fixed"));
            until("its alarm is cleared", () -> !alarms(server).contains("ecdsa_cert"));
            assertThat(served(server, RSA)).isEqualTo("CN=new rsa");
        }
    }

    @Test
    void bothCertificatesAreServedAndRenewedWhileTheTicketSecretIsMissing() throws Exception {
        keys.put("ticket_secret_file", directory.resolve("ticket_secret_file").toString());
        assertThat(check()).extracting(Finding::kind).containsExactly(Finding.Kind.WARNING);
        try (Listening server = listen()) {
            assertThat(served(server, TLS_1_3)).isEqualTo("CN=ecdsa");
            assertThat(alarms(server)).contains("ticket_secret_file").doesNotContain("ecdsa_cert");

            write("cert", NEW_RSA_CERTIFICATE);
            until("cert is reloaded", () -> served(server, RSA).equals("CN=new rsa"));

            write("ticket_secret_file", "0123456789abcdef".repeat(4));
            until("the alarm is cleared", () -> alarms(server).equals("[]"));
        }
    }

    @Test
    void aCertificateFromANewCaIsServedToAllClients() throws Exception {
        TestCertificates other = new TestCertificates("other");
        try (Listening server = listen()) {
            write("cert", other.server("bought"));

            until("the alarm is raised", () -> alarms(server).contains("another CA"));
            assertThat(visit(other.sockets(null), server, TLS_1_3)).isEqualTo("CN=bought");
            assertThat(check()).extracting(Finding::kind).containsExactly(Finding.Kind.WARNING);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_3, ECDSA})
    void withoutClientCasOnlyTheFirstChainAdmitsClients(String suite) throws Exception {
        keys.put("cross_certificate", true);
        CA.writeAuthority(directory.resolve("ca"));
        for (String key : List.of("cert", "ecdsa_cert")) {
            write(key, Files.readString(directory.resolve(key)) + Files.readString(directory.resolve("ca")));
        }
        X509Bundle device = CA.client("CN=pump");
        try (Listening server = listen()) {
            assertThat(visit(CA.sockets(device), server, suite)).isEqualTo("CN=ecdsa");
            assertThatThrownBy(() -> served(server, suite)).isInstanceOf(IOException.class);
        }

        // the CA is now only in the second file
        write("cert", RSA_CERTIFICATE);
        try (Listening server = listen()) {
            assertThat(alarms(server)).isEqualTo("[]");
            assertThatThrownBy(() -> visit(CA.sockets(device), server, suite)).isInstanceOf(IOException.class);
        }
    }

    /** Returns a client with a ticket that a restarted listener has accepted. */
    private SocketFactory resumeAfterARestart(X509Bundle device, String suite) throws Exception {
        write("ticket_secret_file", "0123456789abcdef".repeat(4));
        requireClientsOf(CA);
        SocketFactory client = CA.sockets(device);
        String first;
        try (Listening server = listen()) {
            first = visit(client, server, suite);
        }
        // a full handshake would show these
        write("cert", NEW_RSA_CERTIFICATE);
        write("ecdsa_cert", CA.server("new ecdsa"));
        try (Listening restarted = listen()) {
            assertThat(visit(client, restarted, suite)).isEqualTo(first);
        }
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_3, ECDSA, RSA})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "needs BoringSSL")
    void aSessionSurvivesARestartButNotARevocation(String suite) throws Exception {
        X509Bundle device = CA.client("CN=pump");
        SocketFactory client = resumeAfterARestart(device, suite);

        keys.put(
                "client_crl",
                Files.write(directory.resolve("crl"), CA.revoke(device)).toString());

        try (Listening restarted = listen()) {
            assertThatThrownBy(() -> visit(client, restarted, suite)).isInstanceOf(IOException.class);
            assertThat(restarted.gate.isIdle()).isTrue();
            assertThat(visit(CA.sockets(CA.client("CN=valve")), restarted, suite))
                    .startsWith("CN=new");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_3, ECDSA, RSA})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "needs BoringSSL")
    void aSessionSurvivesARestartButNotANewClientCa(String suite) throws Exception {
        SocketFactory client = resumeAfterARestart(CA.client("CN=pump"), suite);

        requireClientsOf(new TestCertificates("authority"));

        try (Listening restarted = listen()) {
            assertThatThrownBy(() -> visit(client, restarted, suite)).isInstanceOf(IOException.class);
            assertThat(restarted.gate.isIdle()).isTrue();
        }
    }
}
