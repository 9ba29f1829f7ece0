package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.rmqtt.itest.deploy.Containers;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;

/** One machine or container, with the tools through which an operator reaches it. */
final class Node {
    static final String DATA = "/var/lib/rmqtt/data";
    static final SSLContext TLS = trustingTheAuthority();
    static final HttpClient HTTPS = HttpClient.newBuilder()
            .sslContext(TLS)
            .version(HttpClient.Version.HTTP_1_1)
            .build();

    final int ordinal;
    final String name;
    /** The expected values of the cluster plug-in's keys that were set on this node. */
    final Map<String, String> raftKeys = new HashMap<>();

    volatile int host;
    private final Containers containers;
    private final Path directory;
    private Map<String, String> environment = Map.of();

    /** The settings that the rollback check has advised. They apply while the node has the previous release. */
    final Map<String, String> rollbackVariables = new HashMap<>();

    private Process process;

    Node(Containers containers, Path directory, int ordinal, int host) {
        this.containers = containers;
        this.directory = directory;
        this.ordinal = ordinal;
        this.name = "rmqtt-" + ordinal;
        this.host = host;
    }

    static SSLContext trustingTheAuthority() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, Certificates.AUTHORITY.trust().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    String address() {
        return containers.address(host);
    }

    /** The nodes take turns in three zones. */
    static String zone(int ordinal) {
        return "zone-" + (char) ('a' + (ordinal - 1) % 3);
    }

    long id() throws IOException {
        Path generated = path(DATA + "/node-id");
        return Files.exists(generated)
                ? Long.parseLong(Files.readString(generated).strip())
                : ordinal;
    }

    Path path(String inContainer) {
        return Path.of(containers.map(name, inContainer));
    }

    /** Replaces a file atomically. */
    void write(String file, String content) throws IOException {
        containers.mount(name, file + ".new", content);
        Files.move(path(file + ".new"), path(file), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Edits a file of the configuration directory. */
    void edit(String file, Map<String, String> keys) throws IOException {
        String full = "/opt/rmqtt/config/" + file + ".toml";
        write(
                full,
                Production.withKeys(
                        Files.readString(path(full))
                                .replace(directory.resolve(name).toString(), ""),
                        keys));
    }

    /** False while it has the previous release. */
    boolean isUpToDate() throws IOException {
        return Files.isSameFile(path("/opt/rmqtt/rmqtt.jar"), BrokerProcess.jar());
    }

    Path log() {
        return directory.resolve(name + ".log");
    }

    void start(Map<String, String> newEnvironment, List<String> command) throws Exception {
        environment = new HashMap<>(newEnvironment);
        process = containers.runImage(host, name, environment, command);
    }

    /** Runs a shell command as {@code docker exec} does, requires exit code 0, and returns the output. */
    String exec(String command) throws Exception {
        Path output = directory.resolve("exec.log");
        Process shell = containers.runImage(
                host,
                name,
                environment,
                List.of(
                        "sh",
                        "-ec",
                        "exec > \"$0\" 2>&1; cd /var/lib/rmqtt; PATH=/opt/rmqtt/bin:$PATH; " + command,
                        output.toString()));
        until(command + " exits", () -> !shell.isAlive());
        assertThat(shell.exitValue())
                .as("%s on %s: %s", command, name, Files.readString(output))
                .isZero();
        return Files.readString(output);
    }

    void signal(String signal) throws Exception {
        Tools.run(directory, "kill", "-" + signal, Long.toString(process.pid()));
    }

    int awaitExit() {
        until(name + " exits", () -> !process.isAlive());
        return process.exitValue();
    }

    void stop() {
        process.destroy();
        assertThat(awaitExit()).as("exit code of " + name).isZero();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    Api api() {
        return api(Production.TOKEN);
    }

    Api api(String token) {
        return new Api(HTTPS, "https://" + address() + ":6060", "Authorization", "Bearer " + token);
    }

    /** Requires status 200; the body may be null. */
    Api.Answer call(String method, String path, Object body) throws Exception {
        Api.Answer answer = api().call(method, path, body == null ? null : Production.quote(body));
        assertThat(answer.status())
                .as("%s %s on %s: %s", method, path, name, answer.text())
                .isEqualTo(200);
        return answer;
    }

    List<JsonObject> rows(String path) throws Exception {
        Api.Answer answer = call("GET", path, null);
        List<JsonElement> rows = answer.json().getAsJsonArray().asList();
        assertThat(rows).as(path).allMatch(JsonElement::isJsonObject);
        return rows.stream().map(JsonElement::getAsJsonObject).toList();
    }

    Console console() {
        return new Console(HTTPS, "https://" + address() + ":6060", Production.PASSWORD);
    }

    /** A TLS connection to the MQTT listener. */
    Socket dial() throws IOException {
        return TLS.getSocketFactory().createSocket(address(), 8883);
    }

    /** Sends an MQTT 3.1.1 CONNECT with Clean Session, and returns the code of the CONNACK. */
    int tryLogin(String clientId, String user, String password) throws IOException {
        try (Peer peer = Peer.of(4, clientId).credentials(user, password).dial(dial())) {
            return peer.await(2).at(1);
        }
    }

    /** A connected client of a tenant. */
    Peer login(Peer.Setup client, String tenant) throws IOException {
        return client.credentials(Production.user(tenant), Production.PASSWORD).connect(dial());
    }
}
