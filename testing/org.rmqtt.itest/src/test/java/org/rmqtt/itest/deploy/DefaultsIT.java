package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/**
 * No default admits a stranger, another local user or a page of another site. This class starts the defaults that no other test starts
 * unchanged. {@code ComposeIT}, {@code HelmIT}, {@code KarafIT}, {@code InitIT} and {@code TourIT} run the {@link AccessProbe} on theirs,
 * and {@code EmbeddedIT} covers the embedded broker.
 */
@Tag("long")
class DefaultsIT {
    private static final int STRANGER = 250;
    private static final String ADMITTED = "received PUBACK";
    private static final String DATA = "/var/lib/rmqtt/data";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Containers containers;

    @BeforeEach
    void open() throws Exception {
        containers = new Containers(directory);
        containers.openIsolated();
    }

    @AfterEach
    void close() throws IOException {
        containers.close();
    }

    @Test
    void theImageAdmitsOnlyLocalClientsUntilAUserIsAdded() throws Exception {
        String start = "mount --bind -o ro /opt/rmqtt/config /opt/rmqtt/config; exec sh /opt/rmqtt/deploy/entrypoint";
        Process broker = start(1, Map.of(), start);
        awaitShell(1);
        AccessProbe local = containers.localProbe(1);
        AccessProbe stranger = containers.probe(STRANGER, 1);
        assertShippedFilesAdmitOnlyLocalClients(local, stranger);

        assertThat(containers.exec(1, "node1", "rmqttd user add a:b")).contains("no colon", "exit code 2");
        String login = addUser(1, "\"pump 'one' #1\"");
        assertThat(stranger.publish(login)).contains(ADMITTED);
        assertThat(containers.exec(1, "node1", "rmqttd user add \"pump 'one' #1\""))
                .contains("user pump 'one' #1 exists", "exit code 1");

        broker.destroy();
        until("the broker has stopped", () -> !broker.isAlive());
        assertThat(containers.exec(1, "node1", "rmqttd user add valve")).contains("rmqttd passwd", "exit code 1");
        start(1, Map.of(), start);
        until("the user logs in after a restart", () -> stranger.publish(login).contains(ADMITTED));
        assertThat(local.publish("")).contains(ADMITTED);
        stranger.assertAnonymousClientsAreRefused();

        String password = login.replaceFirst(".* -P ", "");
        String token = Files.readString(data(1).resolve("admin-token")).strip();
        assertThat(directory.resolve("node1.log")).content().doesNotContain(password, token);
    }

    @Test
    void theServiceOfTheDebianPackageAdmitsOnlyLocalClients() throws Exception {
        String unit = Files.readString(BrokerProcess.root().resolve("run/rmqtt.service"));
        start(1, Map.of(), "exec " + unit.replaceFirst("(?s).*ExecStart=([^\n]*).*", "$1"));
        awaitShell(1);
        AccessProbe stranger = containers.probe(STRANGER, 1);

        assertShippedFilesAdmitOnlyLocalClients(containers.localProbe(1), stranger);
        assertThat(stranger.publish(addUser(1, "007"))).contains(ADMITTED);
    }

    @Test
    @Tag("soak")
    void theKubernetesManifestAdmitsOnlyUsers() throws Exception {
        JsonObject resources = JsonParser.parseString(Tools.run(
                        directory,
                        Tools.ownPython(),
                        "-c",
                        "import json, sys, yaml; print(json.dumps({r['kind']: r for r in yaml.safe_load_all(open(sys.argv[1]))}))",
                        BrokerProcess.root().resolve("run/kubernetes.yaml").toString()))
                .getAsJsonObject();
        containers.connectOwnMachine();
        containers.resolve(Map.of("rmqtt-0.rmqtt", 1, "rmqtt-1.rmqtt", 2, "rmqtt-2.rmqtt", 3));
        for (int host = 1; host <= 3; host++) {
            startPod(host, resources);
        }
        for (int host = 1; host <= 3; host++) {
            containers.awaitProbe(host, "/api/v1/health/ready");
        }
        awaitShell(1);

        containers.probe(STRANGER, 1).assertAnonymousClientsAreRefused();
        containers.probe(STRANGER, 1).assertHttpGivesNothing();
        // a sidecar proxy connects from loopback
        containers.localProbe(1).assertAnonymousClientsAreRefused();
        String login = addUser(1, "pump-1");
        for (int host = 1; host <= 3; host++) {
            assertThat(containers.probe(STRANGER, host).publish(login)).contains(ADMITTED);
        }
        containers.localProbe(1).assertOnlyTheOwnerAdministers(6060, data(1));
    }

    @Test
    void noManifestBringsItsOwnSecret() {
        assertThat(BrokerProcess.root().resolve("run/kubernetes.yaml"))
                .content()
                .doesNotContain("kind: Secret");
        assertThat(BrokerProcess.root().resolve("run/compose.yaml"))
                .content()
                .contains("${CLUSTER_SECRET:?", "${API_TOKEN:?");
    }

    @Test
    void aChartThatRequiresClientCertificatesHasNoPlainListener() throws Exception {
        String[] template = {
            Tools.server("kubernetes") + "/bin/helm",
            "template",
            BrokerProcess.root().resolve("run/helm/rmqtt").toString(),
            "--set",
            "tls.requireClientCertificate=true,tls.secretName=broker,allowAnonymous=true"
        };

        assertThat(Tools.run(directory, template))
                .contains("listener.tls.external.cross_certificate = true")
                .doesNotContain("listener.tcp", "listener.ws", "ort: 1883", "ort: 8080");
    }

    private void assertShippedFilesAdmitOnlyLocalClients(AccessProbe local, AccessProbe stranger) throws Exception {
        assertThat(local.publish("")).contains(ADMITTED);
        local.assertOnlyLocalWebSocketsAreAdmitted();
        local.assertOnlyTheOwnerAdministers(6060, data(1));
        stranger.assertAnonymousClientsAreRefused();
        assertThat(stranger.connectOverWebSocket("")).isEqualTo("refused");
        stranger.assertHttpGivesNothing();
    }

    private Process start(int host, Map<String, String> environment, String script) throws Exception {
        return containers.runImage(
                host, "node" + host, environment, List.of("sh", "-ec", "cd /var/lib/rmqtt; " + script));
    }

    private void startPod(int host, JsonObject resources) throws Exception {
        JsonObject files = resources.getAsJsonObject("ConfigMap").getAsJsonObject("data");
        for (String file : files.keySet()) {
            containers.mount(
                    "node" + host, "/etc/rmqtt-config/" + file, files.get(file).getAsString());
        }
        JsonObject container = resources
                .getAsJsonObject("StatefulSet")
                .getAsJsonObject("spec")
                .getAsJsonObject("template")
                .getAsJsonObject("spec")
                .getAsJsonArray("containers")
                .get(0)
                .getAsJsonObject();
        Map<String, String> environment = new HashMap<>(Map.of("HOSTNAME", "rmqtt-" + (host - 1)));
        container
                .getAsJsonArray("env")
                .forEach(secret ->
                        environment.put(secret.getAsJsonObject().get("name").getAsString(), "5f0c9a7e41d2b8366e9d"));
        start(host, environment, container.getAsJsonArray("args").get(0).getAsString());
    }

    private Path data(int host) {
        return Path.of(containers.map("node" + host, DATA));
    }

    private void awaitShell(int host) {
        containers.awaitLog("node" + host, "Banner RMQTT");
        until("the shell listens", () -> Files.exists(data(host).resolve("shell")));
    }

    private String addUser(int host, String name) throws Exception {
        return containers.addUser(host, "node" + host, name);
    }
}
