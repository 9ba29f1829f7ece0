package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** What Kubernetes and Helm 3 and 4 do with the chart and the manifest. {@link HelmIT} runs the pods. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ControlPlaneIT {
    /** The output of {@code git archive COMMIT run/helm run/kubernetes.yaml}. */
    private static final String PREVIOUS_RELEASE = "testing/org.rmqtt.itest/src/test/kubernetes/4673d78a.tar.gz";

    private static final String INSTALL = "install rmqtt run/helm/rmqtt ";
    private static final String UPGRADE = "upgrade rmqtt run/helm/rmqtt --reuse-values ";
    private static final String APPLY = "apply -f run/kubernetes.yaml";
    private static final String SET = "statefulset/rmqtt";
    private static final String ZONE = "--set env[0].name=RMQTT_NODE_ZONE,env[0].value=east";
    private static final String ZONE_PATH = ".spec.template.spec.containers[0].env[?(@.name=='RMQTT_NODE_ZONE')]";
    private static final String ZONE_ENTRY = "{\"name\":\"RMQTT_NODE_ZONE\",\"value\":\"east\"}";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static ControlPlane plane;

    @BeforeAll
    static void start() throws Exception {
        plane = new ControlPlane(directory);
        Path root = BrokerProcess.root();
        Tools.run(
                Files.createDirectory(directory.resolve("run")),
                "sh",
                "-c",
                "cp -r \"$0\"/run/helm \"$0\"/run/kubernetes* .",
                root.toString());
        Tools.run(
                directory.resolve("previous"),
                "tar",
                "-xzf",
                root.resolve(PREVIOUS_RELEASE).toString());
        plane.start();
    }

    @AfterAll
    static void stop() {
        plane.close();
    }

    @ParameterizedTest
    @CsvSource({"---, 3, 1", "a--, 3, 2", "aa-, 3, 2", "aabbc, 3, 3", "-, 1, 1"})
    void podsPassTheRestrictedPolicyAndSpreadOverMachinesAndZones(String zones, int machineCount, int zoneCount)
            throws Exception {
        Namespace chart = new Namespace(plane, zones);
        Namespace manifest = new Namespace(plane, zones);
        chart.helm(4, INSTALL);
        assertThat(manifest.kubectl(APPLY)).doesNotContain("Warning");

        for (Namespace namespace : List.of(chart, manifest)) {
            List<Integer> machines = namespace.awaitPods();
            assertThat(machines.stream().distinct()).hasSize(machineCount);
            assertThat(machines.stream().map(zones::charAt).distinct()).hasSize(zoneCount);
            namespace.await("poddisruptionbudget/rmqtt", ".status.desiredHealthy", "2");
        }
    }

    @Test
    void requiredZonesAndTheUsersAffinityApplyToo() throws Exception {
        Namespace namespace = new Namespace(plane, "-aaa");
        String term = "affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0]";
        namespace.helm(
                3,
                INSTALL
                        + "--set cluster.requireZones=true,%1$s.weight=1,%1$s.podAffinityTerm.topologyKey=rack"
                                .formatted(term));

        assertThat(namespace.awaitPods()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(namespace.get("pod/rmqtt-1", ".spec.affinity")).contains("rack", "kubernetes.io/hostname");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anUpgradeStopsNoReadyPodWhileAnotherIsUnready(int helm) throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        namespace.helm(helm, INSTALL);
        namespace.awaitPods();
        namespace.setReady(true, 2, 3);

        assertThatThrownBy(() -> namespace.helm(helm, UPGRADE + "--set image.tag=next"))
                .hasMessageContaining("pod rmqtt-1 is not ready");
        // This one replaces no pod.
        namespace.helm(helm, UPGRADE + "--set service.annotations.team=plant");
        assertThat(namespace.get("controllerrevisions", ".items[*].revision")).isEqualTo("1");

        // The unready pod needs the upgrade.
        namespace.helm(helm, UPGRADE + "--set image.tag=next,updateStrategy=OnDelete");
        namespace.await(SET, ".status.observedGeneration", namespace.get(SET, ".metadata.generation"));
        namespace.kubectl("delete pod rmqtt-1 --wait=false");
        namespace.awaitReplacement(1);
        assertThat(namespace.get("pod/rmqtt-1", ".spec.containers[0].image")).isEqualTo("rmqtt:next");
        String resume = UPGRADE + "--set updateStrategy=RollingUpdate";
        assertThatThrownBy(() -> namespace.helm(helm, resume)).hasMessageContaining("pod rmqtt-1 is not ready");
        namespace.setReady(true, 1);
        namespace.helm(helm, resume);
        namespace.awaitReplacement(3);

        // An update that is stuck at its first pod can be corrected.
        namespace.helm(helm, UPGRADE + "--set image.tag=fixed");
        namespace.awaitReplacement(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aRollbackPreservesRotatedSecrets(int helm) throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        assertThat(namespace.helm(helm, INSTALL)).doesNotContain("annotate");
        assertThat(namespace.get("secret/rmqtt", ".data")).contains("cluster-secret", "api-token");

        assertRotationSurvivesRollback(namespace, helm);
    }

    private static void assertRotationSurvivesRollback(Namespace namespace, int helm) throws Exception {
        namespace.kubectl("patch secret rmqtt -p {\"data\":{\"cluster-secret\":\"bmV3\",\"api-token\":\"bmV3\"}}");
        namespace.helm(helm, UPGRADE + ZONE);
        assertThat(namespace.get(SET, ZONE_PATH)).isEqualTo(ZONE_ENTRY);
        namespace.helm(helm, "rollback rmqtt");
        assertThat(namespace.get("secret/rmqtt", ".data.*")).isEqualTo("bmV3 bmV3");
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "3, 4", "4, 4"})
    @Tag("soak")
    void thePreviousChartUpgradesAndRollsBack(int installer, int helm) throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        namespace.helm(installer, "install rmqtt previous/run/helm/rmqtt");
        String secrets = namespace.get("secret/rmqtt", ".data");
        namespace.awaitPods();
        namespace.setReady(true, 1, 2, 3);

        String detach = "annotate secret rmqtt helm.sh/resource-policy=keep";
        assertThat(namespace.helm(helm, UPGRADE)).contains(detach);
        namespace.awaitReplacement(3);
        assertThat(namespace.get("pod/rmqtt-3", ".spec.topologySpreadConstraints[*].topologyKey"))
                .isEqualTo("kubernetes.io/hostname");
        namespace.helm(helm, "rollback rmqtt");

        namespace.kubectl(detach);
        namespace.helm(helm, UPGRADE);
        assertThat(namespace.get("secret/rmqtt", ".data")).isEqualTo(secrets);
        assertRotationSurvivesRollback(namespace, helm);
        namespace.helm(helm, "upgrade rmqtt previous/run/helm/rmqtt --reuse-values");
        assertThat(namespace.get("secret/rmqtt", ".data.*")).isEqualTo("bmV3 bmV3");
    }

    @Test
    @Tag("soak")
    void aVariableThatThePreviousChartHadTwiceSurvivesTheUpgrade() throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        namespace.helm(3, "install rmqtt previous/run/helm/rmqtt " + ZONE);
        namespace.helm(3, UPGRADE);

        assertThat(namespace.get(SET, ZONE_PATH)).endsWith(ZONE_ENTRY);
    }

    @Test
    @Tag("soak")
    void thePreviousManifestUpgrades() throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        namespace.kubectl("apply -f previous/run/kubernetes.yaml");

        assertThat(namespace.kubectl(APPLY)).contains("statefulset.apps/rmqtt configured");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void theGuidesCommandsGrowTheVolumesAndStopNoPod(int helm) throws Exception {
        Namespace namespace = new Namespace(plane, "---");
        namespace.helm(helm, INSTALL);
        namespace.awaitPods();
        namespace.setReady(true, 1, 2, 3);
        namespace.await("pvc", ".items[*].status.phase", "Bound Bound Bound");

        String commands = Files.readString(BrokerProcess.root().resolve("docs/guides/kubernetes.md"))
                .replaceFirst("(?s).*## Grow the volumes.*?```sh\n(.*?)```.*", "$1");
        for (String command : commands.replace("'", "").lines().toList()) {
            String arguments = command.substring(command.indexOf(' '));
            if (command.startsWith("helm")) {
                namespace.helm(helm, arguments);
            } else {
                namespace.kubectl(arguments);
            }
        }

        namespace.await(SET, ".status.updatedReplicas", "3");
        assertThat(namespace.terminating()).isEmpty();
        assertThat(namespace.get("pvc,statefulset", "..requests.storage")).isEqualTo("20Gi 20Gi 20Gi 20Gi");
    }

    /** Last, because the policy applies to all namespaces. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRolloutPolicyPausesAnUpdateWhileAPodIsUnready(boolean isChart) throws Exception {
        plane.kubectl("apply -f run/kubernetes-rollout-policy.yaml");
        Namespace namespace = new Namespace(plane, "---");
        if (isChart) {
            namespace.helm(4, INSTALL);
        } else {
            namespace.kubectl(APPLY);
        }
        int first = isChart ? 1 : 0;
        int second = first + 1;
        int third = first + 2;
        namespace.awaitPods();
        namespace.setReady(true, second);
        String delete = "delete --dry-run=server pod rmqtt-" + second;
        String asController = " --as system:serviceaccount:kube-system:statefulset-controller";
        Await.await("the policy is in force")
                .untilAsserted(() -> assertThatThrownBy(() -> namespace.kubectl(delete + asController))
                        .hasMessageContaining("Rolling update paused"));
        // An operator may still delete a pod, and the controller may replace an unready one.
        namespace.kubectl(delete);
        namespace.kubectl("rollout restart " + SET);
        namespace.awaitReplacement(third);

        namespace.setReady(true, third);
        until(
                "the controller is refused",
                () -> namespace.get("events", ".items[*].message"),
                all -> all.contains("Rolling update paused"));
        assertThat(namespace.terminating()).isEmpty();
        namespace.setReady(true, first);
        namespace.awaitReplacement(second);

        namespace.kubectl("scale --replicas 2 " + SET);
        until("scaling down is not paused", namespace::terminating, ("rmqtt-" + third)::equals);
    }
}
