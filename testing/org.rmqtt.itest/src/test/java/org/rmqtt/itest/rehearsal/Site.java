package org.rmqtt.itest.rehearsal;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.rmqtt.itest.deploy.Containers;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.ClassArchive;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** The processes of one deployment, started from the shipped files in network namespaces, and a remote broker for its bridges. */
final class Site implements AutoCloseable {
    static final String REMOVE_AFTER = "8s";
    static final int PROXY = 100;
    static final int REMOTE_BROKER = 101;
    private static final int HOSTS = 16;

    final Deployment deployment;
    final Path directory;
    final Containers containers;
    final Production production;
    final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final Map<String, String> environment;
    private X509Bundle certificate;
    private int lastHost;

    /** {@code environment} is added to that of each node. */
    Site(Deployment deployment, Path directory, Map<String, String> environment) {
        this.deployment = deployment;
        this.directory = directory;
        this.environment = environment;
        containers = new Containers(directory);
        production = new Production(containers.address(REMOTE_BROKER));
    }

    /** Starts all nodes with the build of a source tree. */
    void open(Path tree) throws Exception {
        containers.open();
        Files.writeString(
                directory.resolve("mosquitto.conf"), "listener 1883\nallow_anonymous true\nmax_queued_messages 0\n");
        containers.run(REMOTE_BROKER, "mosquitto", Map.of(), List.of("mosquitto", "-c", "mosquitto.conf"));
        Files.createFile(directory.resolve("passwd"));
        for (String tenant : Production.TENANTS) {
            Tools.run(directory, "mosquitto_passwd", "-b", "passwd", Production.user(tenant), Production.PASSWORD);
        }
        renewCertificate();
        for (int i = deployment.isCluster() ? 3 : 1; i > 0; i--) {
            provision(tree);
        }
        for (Node node : nodes) {
            writeAddressLists(node);
            start(node);
        }
        if (deployment == Deployment.COMPOSE) {
            containers.run(
                    PROXY,
                    "haproxy",
                    composeEnvironment(),
                    List.of(
                            "haproxy",
                            "-db",
                            "-f",
                            BrokerProcess.root().resolve("run/haproxy.cfg").toString()));
        }
        nodes.forEach(Site::awaitReplicated);
    }

    int freeHost() {
        do {
            lastHost = lastHost % HOSTS + 1;
        } while (nodes.stream().anyMatch(node -> node.host == lastHost));
        return lastHost;
    }

    /** Installs and configures a new node, with the lowest free ordinal. */
    Node provision(Path tree) throws Exception {
        int ordinal = IntStream.iterate(1, i -> i + 1)
                .filter(i -> nodes.stream().noneMatch(node -> node.ordinal == i))
                .findFirst()
                .orElseThrow();
        Node node = new Node(containers, directory, ordinal, freeHost());
        Tools.run(directory, "rm", "-rf", node.name);
        containers.install(node.name, tree);
        writeCertificate(node);
        Files.copy(directory.resolve("passwd"), node.path("/var/lib/rmqtt/passwd"));
        if (deployment != Deployment.HELM) {
            node.edit("rmqtt", production.general);
            node.edit("rmqtt", Production.LISTENERS);
            for (Map.Entry<String, String> plugin : production.plugins.entrySet()) {
                node.write("/opt/rmqtt/config/plugins/" + plugin.getKey() + ".toml", plugin.getValue());
            }
        }
        if (!deployment.isContainer()) {
            configurePackage(node);
        }
        nodes.add(node);
        return node;
    }

    private void configurePackage(Node node) throws IOException {
        Path link = node.path("/opt/rmqtt/config");
        Files.createSymbolicLink(link, Files.move(link, node.path("/etc/rmqtt")));

        node.edit(
                "rmqtt",
                Map.of(
                        "node.id",
                        Integer.toString(node.ordinal),
                        "plugins.default_startups",
                        Production.quote(production.plugins.keySet())));
        node.edit("plugins/" + Production.HTTP_API, Map.of("http_bearer_token", Production.quote(Production.TOKEN)));
        if (deployment.isCluster()) {
            enableCluster(node);
        }
    }

    /** Configures a node of the Debian package for a cluster of the present nodes. */
    void enableCluster(Node node) throws IOException {
        List<String> plugins = new ArrayList<>(production.plugins.keySet());
        plugins.add(0, Production.RAFT);
        node.edit("rmqtt", Map.of("plugins.default_startups", Production.quote(plugins)));
        node.edit(
                "plugins/" + Production.RAFT,
                Map.of(
                        "secret",
                        Production.quote(production.secret),
                        "node_grpc_addrs",
                        addresses(5363),
                        "raft_peer_addrs",
                        addresses(6003)));
    }

    void writeSecrets(Node node) throws IOException {
        node.edit(
                "plugins/" + Production.RAFT,
                Map.of(
                        "secret",
                        Production.quote(production.secret),
                        "secondary_secret",
                        Production.quote(production.secondarySecret)));
    }

    void writeAddressLists(Node node) throws IOException {
        if (deployment == Deployment.LISTS) {
            node.edit(
                    "plugins/" + Production.RAFT,
                    Map.of("node_grpc_addrs", addresses(5363), "raft_peer_addrs", addresses(6003)));
        }
    }

    private String addresses(int port) {
        return Production.quote(nodes.stream()
                .map(node -> node.ordinal + "@" + node.address() + ":" + port)
                .toList());
    }

    /** Gives all nodes a new certificate, which does not name the loopback address. */
    X509Certificate renewCertificate() throws Exception {
        certificate =
                Certificates.AUTHORITY.serverAt(IntStream.concat(IntStream.rangeClosed(1, HOSTS), IntStream.of(PROXY))
                        .mapToObj(containers::address)
                        .toList());
        for (Node node : nodes) {
            writeCertificate(node);
        }
        return certificate.getCertificate();
    }

    /** Replaces both files at once through a symbolic link, as Kubernetes does. */
    private void writeCertificate(Node node) throws IOException {
        String version = "/etc/rmqtt-tls-" + certificate.getCertificate().getSerialNumber();
        node.write(version + "/tls.crt", certificate.getCertificatePEM());
        node.write(version + "/tls.key", certificate.getPrivateKeyPEM());
        Files.move(
                Files.createSymbolicLink(node.path("/etc/rmqtt-link"), node.path(version)),
                node.path("/etc/rmqtt-tls"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private Map<String, String> composeEnvironment() throws IOException {
        return Containers.composeEnvironment(Map.of(
                "CLUSTER_SECRET",
                production.secret,
                "CLUSTER_SECONDARY_SECRET",
                production.secondarySecret,
                "API_TOKEN",
                Production.TOKEN,
                "NODES_USE_HTTPS",
                "true"));
    }

    void start(Node node) throws Exception {
        start(node, Map.of());
    }

    void start(Node node, Map<String, String> moreEnvironment) throws Exception {
        if (node.isUpToDate() && !Files.exists(node.path(Node.DATA + "/bundles"))) {
            ClassArchive.lendBundles(node.path(Node.DATA));
        }
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(moreEnvironment);
        if (!node.isUpToDate()) {
            variables.putAll(node.rollbackVariables);
        }
        switch (deployment) {
            case DEB, LISTS ->
                node.start(
                        variables,
                        List.of(
                                "sh",
                                "-ec",
                                "cd /var/lib/rmqtt; exec "
                                        + Files.readString(BrokerProcess.root().resolve("run/rmqtt.service"))
                                                .replaceFirst("(?s).*ExecStart=([^\n]*).*", "$1")));
            case COMPOSE -> {
                publishAddresses();
                variables.putAll(composeEnvironment());
                variables.merge(
                        "RMQTT_PLUGINS_DEFAULT_STARTUPS",
                        " " + String.join(" ", production.plugins.keySet()),
                        String::concat);
                variables.put("RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_DISCOVERY_REMOVE_AFTER", REMOVE_AFTER);
                node.start(
                        variables,
                        List.of(
                                "sh",
                                "-ec",
                                "mount --bind -o ro /opt/rmqtt/config /opt/rmqtt/config; cd /var/lib/rmqtt; exec sh /opt/rmqtt/deploy/entrypoint"));
            }
            case HELM -> {
                node.host = freeHost();
                // a pod copies its files from the ConfigMap again
                node.raftKeys.clear();
                publishAddresses();
                // helm upgrade and helm rollback change the chart together with the image
                Path release = node.isUpToDate() ? BrokerProcess.root() : ReleaseSteps.previousRelease();
                new Chart(release, directory, production).startPod(node, variables);
            }
        }
    }

    void publishAddresses() throws Exception {
        containers.resolve(
                "rmqtt " + Chart.SERVICE,
                nodes.stream().mapToInt(node -> node.host).toArray());
    }

    /** Waits as the manual says before the next node may stop. */
    static void awaitReplicated(Node node) {
        awaitHealth(node, "ready");
        awaitHealth(node, "replicated");
    }

    private static void awaitHealth(Node node, String probe) {
        Await.await(node.name + " is " + probe)
                // three secured nodes need more than a minute of CPU time to start, beside other tests
                .atMost(Await.TIMEOUT.multipliedBy(3))
                .failFast(node.name + " has exited", () -> !node.isRunning())
                .ignoreExceptions()
                .untilAsserted(() -> node.call("GET", "/health/" + probe, null));
    }

    @Override
    public void close() throws IOException {
        containers.close();
    }
}
