package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.itest.fixture.BrokerProcess;

/** {@code identity.py} in a process of its own. */
final class IdentityServer implements AutoCloseable {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> command;
    private final String url;
    private Process process;

    /** With TLS if it is given certificate, key and authority. */
    IdentityServer(String... files) throws IOException {
        int port = BrokerProcess.freePort();
        url = (files.length == 0 ? "http" : "https") + "://127.0.0.1:" + port;
        command = new ArrayList<>(List.of(
                "/usr/bin/python3",
                BrokerProcess.root()
                        .resolve("testing/org.rmqtt.itest/src/test/python/identity.py")
                        .toString(),
                Integer.toString(port)));
        command.addAll(List.of(files));
        start();
    }

    void start() throws IOException {
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.inputReader().readLine()).isEqualTo("ready");
    }

    String url() {
        return url;
    }

    String ask(String what, String json) throws IOException, InterruptedException {
        return http.send(
                        HttpRequest.newBuilder(URI.create(url + "/" + what))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(Logins.json(json)))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** A token that ends in so many seconds; the key is a secret, or the id of a pair that is made when it is first used. */
    String token(String algorithm, String key, int seconds, String claims) throws IOException, InterruptedException {
        return ask(
                "token",
                "{'alg': '%s', 'key': '%s', 'claims': {%s 'exp': %d}}"
                        .formatted(
                                algorithm,
                                key,
                                claims.isEmpty() ? "" : claims + ",",
                                Instant.now().getEpochSecond() + seconds));
    }

    /** How often it has been asked about a user, or about an access and its topic. */
    int count(String of) throws IOException, InterruptedException {
        return Integer.parseInt(ask("count", "{'of': '" + of + "'}"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
