package org.rmqtt.itest.acme;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** A node with the files of {@code rmqttd init --acme}, on free ports of this machine. */
final class InitNode implements AutoCloseable {
    static final String ACME = "plugins/rmqtt-acme.toml";

    final Path home;
    final int mqttPort = BrokerProcess.freePort();
    final int devicePort = BrokerProcess.freePort();
    final int httpPort = BrokerProcess.freePort();
    private BrokerProcess process;

    InitNode(Path home, Pebble pebble, int challengePort) throws IOException {
        this.home = home;
        edit(
                "rmqtt.toml",
                text -> text.replace("0.0.0.0:8883", "127.0.0.1:" + mqttPort)
                        .replace("0.0.0.0:8884", "127.0.0.1:" + devicePort)
                        .replace("#http.laddr = \"0.0.0.0:6060", "http.laddr = \"127.0.0.1:" + httpPort)
                        .replace("/etc/rmqtt", home.toString()));
        edit(
                ACME,
                text -> text.replace("/etc/rmqtt/", "")
                        + "retry_interval = '1s'\nca_certificate = '%s'\nchallenge_addr = '127.0.0.1:%d'\n"
                                .formatted(pebble.serverRoot, challengePort));
        edit("plugins/rmqtt-http-api.toml", text -> text + "metrics_sample_interval = '1s'\n");
    }

    void edit(String file, UnaryOperator<String> change) throws IOException {
        Files.writeString(home.resolve(file), change.apply(Files.readString(home.resolve(file))));
    }

    void launch() throws IOException {
        process = BrokerProcess.in(home.resolve("run"))
                .plugin("rmqtt-http-api", "")
                .arguments("-f", home.resolve("rmqtt.toml").toString())
                .launch();
    }

    void awaitStart() {
        process.awaitLine(line -> line.contains("Banner RMQTT"));
    }

    BrokerProcess process() {
        return process;
    }

    static SSLSocket dial(SSLContext tls, int port) throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("localhost", port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    Peer login(String clientId, String password, Path root) throws IOException {
        return Peer.of(5, clientId)
                .keepAlive(0)
                .credentials("admin", password)
                .connect(dial(ClientTls.context(root, null), mqttPort));
    }

    /** The certificate that a port presents, once a root verifies it. */
    static X509Certificate awaitCertificate(int port, Path root) {
        return Await.await("port " + port + " has a certificate from " + root)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            try (SSLSocket socket = dial(ClientTls.context(root, null), port)) {
                                return (X509Certificate) socket.getSession().getPeerCertificates()[0];
                            }
                        },
                        any -> true);
    }

    Api api(Path root) throws IOException {
        String token = Files.readString(home.resolve("plugins/rmqtt-http-api.toml"))
                .replaceFirst("(?s).*http_bearer_token = \"(\\w+).*", "$1");
        HttpClient client = HttpClient.newBuilder()
                .sslContext(ClientTls.context(root, null))
                .build();
        return new Api(client, "https://localhost:" + httpPort, "Authorization", "Bearer " + token);
    }

    /** The password in the output of {@code rmqttd init}. */
    static String password(String printed) {
        return printed.replaceFirst("(?s).* -P (\\w+).*", "$1");
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
