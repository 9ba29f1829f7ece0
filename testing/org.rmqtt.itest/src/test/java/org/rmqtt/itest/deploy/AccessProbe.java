package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/**
 * Checks what a broker with default settings gives to the clients on one machine.
 *
 * @param directory the working directory of the clients
 * @param machine the command prefix that runs a client on that machine; empty for the test's own
 * @param broker the broker's address, as seen from there
 */
public record AccessProbe(Path directory, List<String> machine, String broker) {
    private static final String NO_RESPONSE = "000";
    private static final String OTHER_SITE = "https://other.example";
    private static final String AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups ";
    private static final String CURL = "curl -q --silent --noproxy '*' --output /dev/null --write-out '%{http_code}' ";

    /** For a broker that runs beside the test. */
    public static AccessProbe onLoopback(Path directory) {
        return new AccessProbe(directory, List.of(), "127.0.0.1");
    }

    /** The output of a shell command, whatever its exit code. */
    String run(String command) throws Exception {
        return run(directory, command);
    }

    private String run(Path workingDirectory, String command) throws Exception {
        List<String> line =
                Stream.concat(machine.stream(), Stream.of("sh", "-c", command)).toList();
        return Tools.execute(workingDirectory, "", line).output().strip();
    }

    /** The debug output of {@code mosquitto_pub}. */
    String publish(String options) throws Exception {
        return run("mosquitto_pub -d -t hello -m hi -q 1 -h " + broker + " " + options);
    }

    /** {@code admitted} or {@code refused}, for an anonymous client. The origin may be empty. */
    String connectOverWebSocket(String origin) throws Exception {
        Path script = BrokerProcess.root().resolve("testing/org.rmqtt.itest/src/test/python/websocket_connect.py");
        return run("python3 '" + script + "' " + broker + " 8080 " + origin);
    }

    /** The status of a request; {@code 000} if the port is closed. */
    private String status(String prefix, int port, String path, String options) throws Exception {
        return run(prefix + CURL + options + " http://" + broker + ":" + port + path);
    }

    /** Waits for the API itself to answer, because Karaf restarts Jetty when File Install first reads the feature's configuration. */
    private String apiStatus(String prefix, int port, String path, String options) {
        return statusOtherThan(List.of(NO_RESPONSE, "404", "503"), prefix, port, path, options);
    }

    private String statusOtherThan(List<String> absent, String prefix, int port, String path, String options) {
        return until(path + " answers", () -> status(prefix, port, path, options), code -> !absent.contains(code));
    }

    /** A client without a password is refused on port 1883, also under the name that the shipped rules mention. */
    void assertAnonymousClientsAreRefused() throws Exception {
        for (String options : List.of("", "-u dashboard", "-u dashboard -P guess")) {
            assertThat(publish(options)).as("mosquitto_pub " + options).contains("Connection Refused");
        }
    }

    /** The HTTP server is closed, or refuses requests without a credential. */
    void assertHttpGivesNothing() throws Exception {
        for (String path : List.of("/api/v1/clients", "/system/console/bundles")) {
            assertThat(status("", 6060, path, "")).as(path).isIn("000", "401", "403");
        }
    }

    /** On the broker's machine: local programs may use WebSocket, and a page of another site may not. */
    void assertOnlyLocalWebSocketsAreAdmitted() throws Exception {
        assertThat(connectOverWebSocket("")).isEqualTo("admitted");
        assertThat(connectOverWebSocket(OTHER_SITE)).isEqualTo("refused");
    }

    /** On the broker's machine: the generated token opens the API, and neither another user nor another site gets anything. */
    public void assertOnlyTheOwnerAdministers(int httpPort, Path dataDirectory) throws Exception {
        Path token = dataDirectory.resolve("admin-token");
        until("the token is generated", () -> Files.exists(token));
        String bearer = "-H \"Authorization: Bearer $(cat '" + token + "')\"";
        until("the token opens the API", () -> status("", httpPort, "/api/v1/clients", bearer), "200"::equals);

        // From inside the directory, so that the mode of the test's own directory does not hide the file.
        assertThat(run(dataDirectory, "LC_ALL=C " + AS_NOBODY + "cat admin-token"))
                .isEqualTo("cat: admin-token: Permission denied");
        assertThat(apiStatus(AS_NOBODY, httpPort, "/api/v1/clients", "")).isEqualTo("401");
        assertThat(apiStatus(AS_NOBODY, httpPort, "/api/v1/backup", "-X POST -H 'Content-Type: application/json'"))
                .isEqualTo("401");
        // Karaf has no web console.
        assertThat(statusOtherThan(List.of(NO_RESPONSE), AS_NOBODY, httpPort, "/system/console/bundles", ""))
                .isIn("401", "404");
        String form = "-H 'Origin: " + OTHER_SITE + "' -d '{\"topic\":\"t\",\"payload\":\"x\"}'";
        assertThat(apiStatus("", httpPort, "/api/v1/mqtt/publish", form)).isIn("401", "403");
    }
}
