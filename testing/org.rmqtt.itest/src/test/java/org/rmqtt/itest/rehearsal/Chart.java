package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Tools;

/** The rendered Helm chart. It stands in for the kubelet; {@code HelmIT} installs the chart in a real API server. */
final class Chart {
    static final String SERVICE = "rmqtt-nodes.default.svc.cluster.local";

    private final Production production;
    private final JsonObject resources;

    /** Renders the chart of a source tree. */
    Chart(Path tree, Path directory, Production production) throws Exception {
        this.production = production;
        Files.writeString(
                directory.resolve("values.json"),
                Production.quote(Map.of(
                        "existingSecret", "credentials",
                        "tls", Map.of("secretName", "certificate", "https", true),
                        "cluster", Map.of("removeAfter", Site.REMOVE_AFTER),
                        "config", Production.withKeys("", production.general),
                        "plugins", production.plugins)));
        Files.writeString(
                directory.resolve("chart.yaml"),
                Tools.run(
                        directory,
                        Tools.server("kubernetes") + "/bin/helm",
                        "template",
                        "rmqtt",
                        tree.resolve("run/helm/rmqtt").toString(),
                        "-n",
                        "default",
                        "-f",
                        "values.json"));
        resources = JsonParser.parseString(
                        Tools.run(
                                directory,
                                Tools.ownPython(),
                                "-c",
                                "import json, yaml; print(json.dumps({r['kind']: r for r in yaml.safe_load_all(open('chart.yaml')) if r}))"))
                .getAsJsonObject();
    }

    private static JsonElement at(JsonElement root, String... path) {
        JsonElement element = root;
        for (String field : path) {
            element = element.getAsJsonObject().get(field);
        }
        return element;
    }

    void startPod(Node node, Map<String, String> environment) throws Exception {
        for (Map.Entry<String, JsonElement> file :
                at(resources, "ConfigMap", "data").getAsJsonObject().entrySet()) {
            node.write("/etc/rmqtt-config/" + file.getKey(), file.getValue().getAsString());
        }
        JsonObject container = at(resources, "StatefulSet", "spec", "template", "spec", "containers")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
            assertThat(at(container, probe, "httpGet", "scheme").getAsString()).isEqualTo("HTTPS");
        }
        container
                .getAsJsonArray("env")
                .forEach(variable -> environment.put(at(variable, "name").getAsString(), value(variable, node)));
        node.start(
                environment,
                Stream.of("command", "args")
                        .flatMap(field -> container.getAsJsonArray(field).asList().stream())
                        .map(JsonElement::getAsString)
                        .toList());
    }

    private String value(JsonElement variable, Node node) {
        if (at(variable, "value") != null) {
            return at(variable, "value").getAsString();
        }
        JsonElement secret = at(variable, "valueFrom", "secretKeyRef");
        if (secret == null) {
            boolean isName = at(variable, "valueFrom", "fieldRef", "fieldPath")
                    .getAsString()
                    .equals("metadata.name");
            return isName ? node.name : Node.zone(node.ordinal);
        }
        return Map.of(
                        "cluster-secret",
                        production.secret,
                        "cluster-secondary-secret",
                        production.secondarySecret,
                        "api-token",
                        Production.TOKEN)
                .get(at(secret, "key").getAsString());
    }
}
