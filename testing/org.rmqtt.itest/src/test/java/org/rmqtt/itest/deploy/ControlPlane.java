package org.rmqtt.itest.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.process.ChildProcess;

/** etcd, the API server, the scheduler and the controllers of Kubernetes, on loopback. There is no kubelet, so no pod runs. */
final class ControlPlane implements AutoCloseable {
    private final List<ChildProcess> processes = new ArrayList<>();
    private final Path directory;

    ControlPlane(Path directory) {
        this.directory = directory;
    }

    void start() throws Exception {
        int port = Ports.free();
        writeCredentials(port);
        String store = "http://127.0.0.1:" + Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        spawn(
                "etcd",
                "--data-dir etcd --unsafe-no-fsync",
                "--listen-client-urls " + store,
                "--advertise-client-urls " + store,
                "--listen-peer-urls " + peer,
                "--initial-advertise-peer-urls " + peer,
                "--initial-cluster default=" + peer);
        Await.await("etcd is ready")
                .untilAsserted(() -> run("kubernetes", "etcdctl endpoint health --endpoints " + store));
        spawn(
                "kube-apiserver",
                "--etcd-servers " + store,
                "--secure-port " + port,
                "--bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none",
                "--cert-dir certificates --token-auth-file tokens --service-cluster-ip-range 127.9.0.0/24",
                "--service-account-issuer test --service-account-key-file key --service-account-signing-key-file key",
                "--enable-admission-plugins PodNodeSelector",
                "--disable-admission-plugins TaintNodesByCondition,ServiceAccount");
        Await.await("the API server is ready").untilAsserted(() -> kubectl("get --raw /readyz"));
        String common = "--kubeconfig kubeconfig --secure-port 0 --leader-elect=false --kube-api-qps 500";
        // Kubernetes 1.34 can see a bound claim as unbound, and by default then leaves its pod pending for five
        // minutes.
        spawn("kube-scheduler", common, "--pod-max-in-unschedulable-pods-duration 1s");
        spawn(
                "kube-controller-manager",
                common,
                "--controllers statefulset,persistentvolume-binder,disruption,garbagecollector",
                "--use-service-account-credentials --pvclaimbinder-sync-period 2s --flex-volume-plugin-dir flex");
        create("""
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
                provisioner: kubernetes.io/no-provisioner
                allowVolumeExpansion: true
                """);
    }

    private void writeCredentials(int port) throws Exception {
        String token = UUID.randomUUID().toString();
        Tools.run(directory, "openssl", "genrsa", "-out", "key", "2048");
        Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
                users: [{name: test, user: {token: "%s"}}]
                """.formatted(port, token));
    }

    /** Inherits no variable, so that none can select another cluster. */
    private List<String> command(String installation, String line) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "-i",
                "HOME=" + directory,
                "KUBECONFIG=kubeconfig",
                "GOGC=400",
                "PATH=" + Tools.server(installation).resolve("bin")));
        command.addAll(List.of(line.strip().split(" +")));
        return command;
    }

    private void spawn(String program, String... arguments) throws IOException {
        processes.add(ChildProcess.in(directory, command("kubernetes", program + " " + String.join(" ", arguments)))
                .start());
    }

    /** Runs a program that {@code .ci/servers} has installed. Spaces separate the arguments. */
    String run(String installation, String line) throws Exception {
        return Tools.run(directory, command(installation, line).toArray(String[]::new));
    }

    String kubectl(String arguments) throws Exception {
        return run("kubernetes", "kubectl " + arguments);
    }

    void create(String yaml) throws Exception {
        Files.writeString(directory.resolve("resources.yaml"), yaml);
        kubectl("create --validate=false -f resources.yaml");
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
    }
}
