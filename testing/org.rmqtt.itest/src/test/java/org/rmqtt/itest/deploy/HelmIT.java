package org.rmqtt.itest.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;

/** Installs the chart in a real kube-apiserver, and runs the pods that the server has stored. The test stands in for the controllers and the kubelet. */
@Tag("soak")
@HeavyLoad
class HelmIT {
    private static final Path CHART = BrokerProcess.root().resolve("run/helm/rmqtt");
    private static final String SERVICE = "rmqtt-nodes.default.svc.cluster.local";
    private static final int CONTROL_PLANE = 200;
    private static final int STRANGER = 250;
    private static final String ANTI_AFFINITY =
            "{\"podAntiAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":"
                    + "[{\"topologyKey\":\"rack\",\"labelSelector\":{}}]}}";

    /** Accepts any fields, unlike the Prometheus Operator's own definition. */
    private static final String SERVICE_MONITORS = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: servicemonitors.monitoring.coreos.com}
        spec:
          group: monitoring.coreos.com
          scope: Namespaced
          names: {kind: ServiceMonitor, plural: servicemonitors}
          versions:
            - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static List<String> command(String line) {
        return Stream.of((Tools.server("kubernetes") + "/bin/" + line).split(" "))
                .map(word -> word.equals("CHART") ? CHART.toString() : word)
                .toList();
    }

    private String run(String line) throws Exception {
        return Tools.run(directory, command(line + " --kubeconfig kubeconfig").toArray(String[]::new));
    }

    private String kubectl(String arguments) throws Exception {
        return run("kubectl --cache-dir cache " + arguments);
    }

    private JsonObject get(String resource, String field) throws Exception {
        return JsonParser.parseString(kubectl("get " + resource + " -o jsonpath={" + field + "}"))
                .getAsJsonObject();
    }

    private String secret(String name, String key) throws Exception {
        return new String(
                Base64.getDecoder()
                        .decode(get("secret/" + name, ".data").get(key).getAsString()),
                UTF_8);
    }

    @Test
    void theChartPassesLintAndItsSchemaNamesAMistake() throws Exception {
        assertThat(run("helm lint --strict CHART")).contains("0 chart(s) failed");
        assertThatThrownBy(() -> run("helm template CHART --set cluster.voter=5"))
                .hasMessageContaining("'voter' not allowed");
    }

    @Test
    void theUserIdCanBeChangedOrLeftToThePlatform() throws Exception {
        assertThat(run("helm template CHART --set userId=1000650000"))
                .contains("runAsUser: 1000650000", "fsGroup: 999");
        assertThat(run("helm template CHART --set platformAssignsUser=true"))
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser", "fsGroup:");
    }

    @Test
    void theWorkflowsPassActionlint() throws Exception {
        List<String> line = new ArrayList<>(List.of(command("actionlint").get(0)));
        try (Stream<Path> workflows = Files.list(BrokerProcess.root().resolve(".github/workflows"))) {
            workflows.forEach(file -> line.add(file.toString()));
        }
        assertThat(Tools.run(directory, line.toArray(String[]::new))).isEmpty();
    }

    @Test
    void threePodsSurviveARollingUpdateToNewAddresses() throws Exception {
        try (Containers containers = new Containers(directory)) {
            containers.open();
            Certificates.AUTHORITY.files(directory);
            startControlPlane(containers);
            kubectl("create secret tls broker --cert node.pem --key node.key");
            assertThat(run("helm install rmqtt CHART --set serviceMonitor.enabled=true,tls.secretName=broker"
                            + ",podAnnotations.team=plant,extraVolumes[0].name=ca,extraVolumes[0].configMap.name=ca"
                            + ",extraVolumeMounts[0].name=ca,extraVolumeMounts[0].mountPath=/etc/ca"
                            + " --set-json affinity=" + ANTI_AFFINITY))
                    .contains("STATUS: deployed")
                    .doesNotContain("Warning");
            assertThat(get("statefulset/rmqtt", ".spec.template").toString()).contains("plant", "/etc/ca", "rack");
            String token = secret("rmqtt", "api-token");
            assertThat(kubectl("get poddisruptionbudgets,servicemonitors -o name")
                            .lines())
                    .hasSize(2);
            String probe = container()
                    .getAsJsonObject("startupProbe")
                    .getAsJsonObject("httpGet")
                    .get("path")
                    .getAsString();

            int[] hosts = {1, 2, 3};
            containers.resolve(SERVICE, hosts);
            List<Process> pods =
                    List.of(startPod(containers, 1, 1), startPod(containers, 2, 2), startPod(containers, 3, 3));
            IntStream.of(hosts).forEach(host -> containers.awaitProbe(host, probe));
            AccessProbe stranger = containers.probe(STRANGER, 2);
            stranger.assertAnonymousClientsAreRefused();
            stranger.assertHttpGivesNothing();
            assertThat(stranger.connectOverWebSocket("")).isEqualTo("refused");
            containers.localProbe(1).assertAnonymousClientsAreRefused();
            assertThat(stranger.publish(containers.addUser(1, "rmqtt-1", "valve")))
                    .contains("received PUBACK");
            assertThat(containers
                            .api(1, token)
                            .call("PUT", "/users", "{\"username\":\"pump\",\"password\":\"secret\"}")
                            .status())
                    .isEqualTo(200);
            containers.mosquitto(2, "sub -u pump -P secret -c -i offline -q 2 -t t -E");

            Files.copy(
                    BrokerProcess.jar().resolveSibling("sdk/example-plugin.jar"),
                    Path.of(containers.map("rmqtt-2", "/var/lib/rmqtt/plugins/example.jar")));
            run("helm upgrade rmqtt CHART --reuse-values --set plugins.rmqtt-sys-topic=publish_qos=0");
            for (int ordinal = 3; ordinal >= 1; ordinal--) {
                containers.mosquitto(
                        ordinal,
                        "pub -u pump -P secret -p 8883 --cafile authority.pem --insecure -q 2 -t t -m " + ordinal);
                Process old = pods.get(ordinal - 1);
                old.destroy();
                until("the pod has terminated", () -> !old.isAlive());
                hosts[ordinal - 1] += 10;
                containers.resolve(SERVICE, hosts);
                startPod(containers, ordinal, ordinal + 10);
                containers.awaitProbe(ordinal + 10, probe);
            }

            assertThat(containers.mosquitto(11, "sub -u pump -P secret -c -i offline -q 2 -t t -C 3"))
                    .isEqualTo("3\n2\n1\n");
            assertThat(containers
                            .api(12, token)
                            .get("/plugins/2/rmqtt-sys-topic")
                            .text())
                    .contains("\"ACTIVE\"");
            containers
                    .api(12, token)
                    .await(
                            "/plugins/2/rmqtt-plugin-template",
                            answer -> answer.text().contains("ACTIVE"));
            String metrics = get("servicemonitor/rmqtt", ".spec.endpoints[0].relabelings[0]")
                    .get("replacement")
                    .getAsString();
            assertThat(containers
                            .api(12, token)
                            .beside(metrics.replace("$1", "2"))
                            .text())
                    .contains("# TYPE");
        }
    }

    private void startControlPlane(Containers containers) throws Exception {
        String address = containers.address(CONTROL_PLANE);
        Files.writeString(directory.resolve("tokens"), "token,admin,1,system:masters\n");
        Files.writeString(directory.resolve("crd.yaml"), SERVICE_MONITORS);
        containers.run(CONTROL_PLANE, "etcd", Map.of(), command("etcd --data-dir etcd"));
        containers.run(
                CONTROL_PLANE,
                "apiserver",
                Map.of(),
                command(
                        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens"
                                + " --service-account-issuer test --service-account-key-file node.pem --service-account-signing-key-file node.key"
                                + " --service-cluster-ip-range 10.96.0.0/24 --advertise-address " + address));
        kubectl("config set-cluster test --insecure-skip-tls-verify --server https://" + address + ":6443");
        kubectl("config set-credentials test --token token");
        kubectl("config set-context test --cluster test --user test");
        kubectl("config use-context test");
        Await.await("the API server is ready").untilAsserted(() -> kubectl("get --raw /readyz"));
        Await.await("its service exists").untilAsserted(() -> kubectl("get service kubernetes"));
        kubectl("label namespace default pod-security.kubernetes.io/warn=restricted");
        kubectl("apply -f crd.yaml");
        Await.await("the definition is served").untilAsserted(() -> kubectl("get servicemonitors"));
    }

    private JsonObject container() throws Exception {
        return get("statefulset/rmqtt", ".spec.template.spec.containers[0]");
    }

    private Process startPod(Containers containers, int ordinal, int host) throws Exception {
        String name = "rmqtt-" + ordinal;
        for (Map.Entry<String, JsonElement> file :
                get("configmap/rmqtt", ".data").entrySet()) {
            containers.mount(
                    name, "/etc/rmqtt-config/" + file.getKey(), file.getValue().getAsString());
        }
        for (String file : List.of("tls.crt", "tls.key")) {
            containers.mount(name, "/etc/rmqtt-tls/" + file, secret("broker", file));
        }
        JsonObject container = container();
        Map<String, String> environment = new HashMap<>();
        for (JsonElement variable : container.getAsJsonArray("env")) {
            environment.put(
                    variable.getAsJsonObject().get("name").getAsString(), value(variable.getAsJsonObject(), name));
        }
        return containers.runImage(
                host,
                name,
                environment,
                Stream.of("command", "args")
                        .flatMap(field -> container.getAsJsonArray(field).asList().stream())
                        .map(JsonElement::getAsString)
                        .toList());
    }

    /** The value that the kubelet gives a variable. The pods have no labels, and the optional secrets do not exist. */
    private String value(JsonObject variable, String pod) throws Exception {
        JsonObject source = variable.getAsJsonObject("valueFrom");
        if (source == null) {
            // The API server omits an empty value.
            return variable.has("value") ? variable.get("value").getAsString() : "";
        }
        if (source.has("fieldRef")) {
            String field = source.getAsJsonObject("fieldRef").get("fieldPath").getAsString();
            return field.equals("metadata.name") ? pod : "";
        }
        JsonObject reference = source.getAsJsonObject("secretKeyRef");
        return reference.has("optional")
                ? ""
                : secret(
                        reference.get("name").getAsString(),
                        reference.get("key").getAsString());
    }
}
