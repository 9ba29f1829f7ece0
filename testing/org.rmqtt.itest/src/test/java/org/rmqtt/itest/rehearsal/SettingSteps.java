package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Changes of settings, users, bridges and certificates. */
final class SettingSteps {
    private static final Model.Key INTERVAL = new Model.Key(Production.SYS_TOPIC, "publish_interval");
    private static final Model.Key ROW_LIMIT = new Model.Key(Production.HTTP_API, "max_row_limit");
    static final Model.Key SECOND_BRIDGE = new Model.Key(Production.BRIDGE, "bridges.1.enable");

    private SettingSteps() {}

    private static String nextInterval(Stage stage) {
        String value = stage.freshNumber() + "s";
        stage.model().settings.put(INTERVAL, value);
        return value;
    }

    static JsonObject setOnAll(Stage stage, String plugin, Map<String, ?> keys) throws Exception {
        Api.Answer answer = stage.anyNode().call("PUT", "/plugins/all/" + plugin + "/config", keys);
        assertThat(answer.text()).doesNotContain("\"error\"");
        return answer.object();
    }

    static void byApi(Stage stage) throws Exception {
        setOnAll(stage, INTERVAL.plugin(), Map.of(INTERVAL.name(), nextInterval(stage)));
    }

    static void byShell(Stage stage) throws Exception {
        stage.anyNode()
                .exec("rmqttd shell config set " + INTERVAL.plugin() + " " + INTERVAL.name() + " "
                        + nextInterval(stage));
    }

    static void byConsole(Stage stage) throws Exception {
        assertThat(stage.anyNode()
                        .console()
                        .configure("org.rmqtt.sys.topic", INTERVAL.name(), nextInterval(stage))
                        .statusCode())
                .isLessThan(400);
    }

    static void byFile(Stage stage) throws Exception {
        edit(stage, ROW_LIMIT, stage.freshNumber());
    }

    static void byApiThenFile(Stage stage) throws Exception {
        byApi(stage);
        edit(stage, INTERVAL, nextInterval(stage));
        stage.model().check(stage.anyNode());
        // a node with a new disk applies the cluster's value, because it cannot know that its file is newer
        byApi(stage);
    }

    private static void edit(Stage stage, Model.Key key, Object value) throws Exception {
        Map<String, String> keys = Map.of(key.name(), Production.quote(value));
        stage.site().production.plugins.compute(key.plugin(), (plugin, toml) -> Production.withKeys(toml, keys));
        stage.model().settings.put(key, value.toString());
        for (Node node : stage.site().nodes) {
            if (stage.site().deployment == Deployment.HELM) {
                NodeSteps.restart(stage, node);
            } else {
                node.edit("plugins/" + key.plugin(), keys);
            }
        }
    }

    static void setListenerDefault(Stage stage) throws Exception {
        long aliases = stage.freshNumber() / 100;
        Map<String, String> keys = Map.of("listener.defaults.max_topic_aliases", Long.toString(aliases));
        stage.site().production.general.putAll(keys);
        for (Node node : stage.site().nodes) {
            if (stage.site().deployment == Deployment.HELM) {
                NodeSteps.restart(stage, node);
            } else {
                node.edit("rmqtt", keys);
            }
            Model.eventually(node.name + " has the new default", () -> {
                try (Peer client = node.login(Peer.of(5, "checker"), "acme")) {
                    assertThat(client.connAckProps().number(Props.TOPIC_ALIAS_MAXIMUM))
                            .isEqualTo(aliases);
                }
            });
        }
    }

    /** Writes and checks the configuration of another cluster, with the programs that this deployment has. */
    static void init(Stage stage) throws Exception {
        String directory = "/var/lib/rmqtt/init-" + stage.freshNumber();
        stage.anyNode()
                .exec("rmqttd init DIR --nodes 127.0.0.1,127.0.0.2,127.0.0.3 --install-dir DIR/127.0.0.1"
                        .concat(
                                "; env -i PATH=\"$PATH\" JAVA_HOME=\"${JAVA_HOME:-}\" rmqttd check --production -f DIR/127.0.0.1/rmqtt.toml; rm -r DIR")
                        .replace("DIR", directory));
    }

    static void rollBack(Stage stage) throws Exception {
        byApi(stage);
        JsonElement version = setOnAll(stage, INTERVAL.plugin(), Map.of(INTERVAL.name(), "7m"))
                .get("version");
        stage.anyNode().call("POST", "/config/history/" + version + "/rollback", null);
    }

    static void reload(Stage stage) throws Exception {
        Node node = stage.anyNode();
        Path log = node.log();
        int before = Files.readString(log).length();
        node.signal("HUP");
        until("the node reloads", () -> Files.readString(log).indexOf("Configuration reloaded", before) >= 0);
    }

    /** Adds one of two users, or deletes it if it exists. */
    static void toggleUser(Stage stage) throws Exception {
        String user = "guest@" + stage.pick(Production.TENANTS);
        if (stage.model().users.merge(user, true, Boolean::logicalXor)) {
            stage.anyNode().call("PUT", "/users", Map.of("username", user, "password", Production.PASSWORD));
        } else {
            stage.anyNode().call("DELETE", "/users?username=" + user, null);
        }
    }

    /** Adds a device to each tenant, or rotates its secret. */
    static void generateSecrets(Stage stage) throws Exception {
        List<String> names =
                Production.TENANTS.stream().map(tenant -> "meter@" + tenant).toList();
        JsonObject secrets = stage.anyNode()
                .call("POST", "/users/secrets", Map.of("usernames", names, "replace", true))
                .object()
                .getAsJsonObject("secrets");
        names.forEach(name -> stage.model().secrets.put(name, secrets.get(name).getAsString()));
    }

    /** Starts or stops a plug-in on all nodes. The containers have their list of plug-ins in the environment. */
    static void togglePlugin(Stage stage) throws Exception {
        boolean isToRun = stage.model().plugins.merge("rmqtt-topic-rewrite", true, Boolean::logicalXor);
        stage.anyNode().call("PUT", "/plugins/all/rmqtt-topic-rewrite/" + (isToRun ? "load" : "unload"), null);
    }

    /** Adds a second bridge, or disables it. */
    static void toggleBridge(Stage stage) throws Exception {
        boolean isEnabled = !Boolean.parseBoolean(stage.model().settings.get(SECOND_BRIDGE));
        stage.model().settings.put(SECOND_BRIDGE, Boolean.toString(isEnabled));
        setOnAll(
                stage,
                Production.BRIDGE,
                Map.of(
                        SECOND_BRIDGE.name(),
                        isEnabled,
                        "bridges.1.name",
                        "annex",
                        "bridges.1.server",
                        "tcp://" + stage.site().containers.address(Site.REMOTE_BROKER) + ":1883",
                        "bridges.1.entries.0.local.topic_filter",
                        "$tenant/acme/annex",
                        "bridges.1.entries.0.remote.topic",
                        "data/annex"));
        if (isEnabled) {
            String payload = "acme annex " + stage.freshNumber();
            try (Peer client = stage.anyNode().login(Peer.of(4, "checker"), "acme")) {
                until(
                        "the new bridge forwards",
                        () -> client.publish("annex", 1, payload) == 0
                                && stage.fleet().remote.received.contains(payload));
            }
        }
    }

    static void rotateCertificate(Stage stage) throws Exception {
        X509Certificate renewed = stage.site().renewCertificate();
        for (Node node : stage.site().nodes) {
            for (int port : List.of(8883, 6060)) {
                Model.eventually(node.name + " has the new certificate on port " + port, () -> {
                    // a resumed session would show the previous certificate
                    try (SSLSocket socket = (SSLSocket)
                            Node.trustingTheAuthority().getSocketFactory().createSocket(node.address(), port)) {
                        socket.setSoTimeout(5000);
                        assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(renewed);
                    }
                });
            }
        }
    }
}
