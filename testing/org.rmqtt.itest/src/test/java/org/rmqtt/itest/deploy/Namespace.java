package org.rmqtt.itest.deploy;

import static org.rmqtt.test.support.Await.until;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionTimeoutException;

/** A namespace with the restricted Pod Security level, and with machines and volumes for three pods. It stands in for the kubelets. */
final class Namespace {
    private static final AtomicInteger COUNT = new AtomicInteger();
    private static final String NAMESPACE = """
            apiVersion: v1
            kind: Namespace
            metadata:
              name: %1$s
              labels: {pod-security.kubernetes.io/enforce: restricted}
              annotations: {scheduler.alpha.kubernetes.io/node-selector: pool=%1$s}
            """;
    private static final String MACHINE = """
            ---
            apiVersion: v1
            kind: Node
            metadata:
              name: %1$s-%2$d
              labels: {pool: %1$s, kubernetes.io/hostname: %1$s-%2$d, %3$s}
            status:
              capacity: {cpu: %4$d, memory: %4$dGi, pods: 110}
            """;
    private static final String VOLUME = """
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %s-%d}
            spec: {storageClassName: standard, capacity: {storage: 10Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}
            """;

    private final String name = "test" + COUNT.incrementAndGet();
    private final ControlPlane plane;

    /**
     * Creates it. Each machine is smaller than the one before, so the scheduler would prefer the first.
     *
     * @param zones the zone of each machine as a letter, or a hyphen for none
     */
    Namespace(ControlPlane plane, String zones) throws Exception {
        this.plane = plane;
        StringBuilder resources = new StringBuilder(NAMESPACE.formatted(name));
        for (int i = 0; i < zones.length(); i++) {
            String label = zones.charAt(i) == '-' ? "" : "topology.kubernetes.io/zone: " + zones.charAt(i);
            resources.append(MACHINE.formatted(name, i, label, i == 0 ? 128 : 16 - 2 * i));
        }
        for (int i = 0; i < 3; i++) {
            resources.append(VOLUME.formatted(name, i));
        }
        plane.create(resources.toString());
    }

    String kubectl(String arguments) throws Exception {
        return plane.kubectl("-n " + name + " " + arguments);
    }

    String helm(int version, String arguments) throws Exception {
        return plane.run(version == 3 ? "helm3" : "kubernetes", "helm -n " + name + " " + arguments);
    }

    String get(String resource, String path) throws Exception {
        return kubectl("get " + resource + " --ignore-not-found -o jsonpath={" + path + "}");
    }

    void await(String resource, String path, String value) {
        until(resource + " has " + path + " = " + value, () -> get(resource, path), value::equals);
    }

    /** Waits until three pods are scheduled, and returns the indexes of their machines. */
    List<Integer> awaitPods() throws Exception {
        try {
            return until(
                            "three pods are scheduled",
                            () -> List.of(get("pods", ".items[*].spec.nodeName").split(" ")),
                            all -> all.size() == 3)
                    .stream()
                    .map(machine -> Integer.valueOf(machine.substring(name.length() + 1)))
                    .toList();
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(kubectl("get pods,persistentvolumeclaims,events"), e);
        }
    }

    void setReady(boolean isReady, int... ordinals) throws Exception {
        String status = """
                {"status":{"phase":"Running","conditions":[{"type":"Ready","status":"%s"}]}}""".formatted(isReady ? "True" : "False");
        for (int ordinal : ordinals) {
            kubectl("patch pod rmqtt-" + ordinal + " --subresource status -p " + status);
        }
    }

    /** The names of the pods that are being stopped. */
    String terminating() throws Exception {
        return get("pods", ".items[?(@.metadata.deletionTimestamp)].metadata.name");
    }

    /** Waits until exactly this pod is being stopped, lets it terminate, and waits for its successor, which is unready. */
    void awaitReplacement(int ordinal) throws Exception {
        String pod = "rmqtt-" + ordinal;
        until("only " + pod + " is being stopped", this::terminating, pod::equals);
        // The controller chooses the successor's revision by this count.
        until(
                "the status counts it",
                () -> !get("statefulset/rmqtt", ".status.currentReplicas").equals("3"));
        kubectl("delete pod " + pod + " --force --wait=false");
        awaitPods();
    }
}
