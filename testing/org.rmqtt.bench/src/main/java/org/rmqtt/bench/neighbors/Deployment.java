package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.bench.cluster.BenchNode;
import org.rmqtt.bench.load.ProcessFolders;

/** Running brokers on loopback, which serve one troublemaker after the other. Closing deletes their data, and leaves their logs. */
final class Deployment implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final int MAX_WARM_UPS = 4;

    private static final int START_TIMEOUT_SECONDS = 180;
    private static final int RETAINED_MESSAGES = 100_000;

    final Topology topology;
    final NeighborSettings settings;
    final List<BrokerNode> nodes = new ArrayList<>();
    final AuthServer authServer = new AuthServer();

    private final List<Process> processes = new ArrayList<>();
    private final Map<BrokerNode, Integer> logOffsets = new HashMap<>();
    private final AtomicInteger logins = new AtomicInteger();
    private boolean hasRetainedMessages;

    Deployment(Topology topology, NeighborSettings settings) throws IOException {
        this.topology = topology;
        this.settings = settings;
    }

    void start() throws IOException, InterruptedException {
        Path directory =
                Files.createTempDirectory(settings.directory(), topology.label().replace(' ', '-') + "-");
        for (int id = 1; id <= topology.nodes(); id++) {
            nodes.add(BrokerNode.create(id, directory));
        }
        List<String> passwords = Passwords.lines(topology, plannedLogins());
        for (BrokerNode node : nodes) {
            Files.write(node.directory().resolve("passwd"), passwords);
            Process process = (topology.isMosquitto()
                            ? node.configureMosquitto(settings)
                            : node.configureRmqtt(settings, nodes, authServer.url()))
                    .start();
            BenchNode.endWithUs(process);
            processes.add(process);
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (unreadyNodes() > 0 || !nodes.stream().allMatch(BrokerNode::isListening)) {
            if (exitedNodes() > 0 || System.nanoTime() - deadline > 0) {
                throw new IOException(topology.label() + " failed to start; see the logs in " + directory);
            }
            Thread.sleep(200);
        }
    }

    /** The nodes in turn, for any index. */
    BrokerNode node(int index) {
        return nodes.get(index % nodes.size());
    }

    /** A user who has not logged in yet, unless the measurements take much longer than planned. */
    String nextUser() {
        return "user" + (Passwords.OUTDATED_USERS + logins.getAndIncrement() % plannedLogins());
    }

    /** Enough for the baseline after each warm-up, and for one troublemaker. */
    private int plannedLogins() {
        return 2 * (MAX_WARM_UPS + 1) * (settings.seconds() + 1);
    }

    /** Publishes 100,000 retained messages to {@code site/N/state}, on the first call. */
    void storeRetainedMessages() throws IOException {
        if (hasRetainedMessages) {
            return;
        }
        try (Fleet fleet = new Fleet(HOST)) {
            int publishers = 20;
            int each = RETAINED_MESSAGES / publishers;
            fleet.awaitAll(publishers, i -> fleet.connect(node(0).mqttPort(), Packets.connect("filler" + i))
                    .thenCompose(device -> {
                        CompletableFuture<Device> stored = new CompletableFuture<>();
                        AtomicInteger acknowledged = new AtomicInteger();
                        device.onPacket(Packets.PUBACK, () -> {
                            if (acknowledged.incrementAndGet() == each) {
                                stored.complete(device);
                            }
                        });
                        device.send(Packets.series(
                                each,
                                id -> Packets.publish(
                                        id,
                                        Packets.QOS_1 | Packets.RETAIN,
                                        "site/" + (i * each + id) + "/state",
                                        new byte[2])));
                        return stored;
                    }));
        }
        hasRetainedMessages = true;
    }

    long unreadyNodes() {
        return topology.isMosquitto()
                ? 0
                : nodes.stream().filter(node -> !node.isReady()).count();
    }

    long exitedNodes() {
        return processes.stream().filter(process -> !process.isAlive()).count();
    }

    /** What the nodes have logged since the last call. */
    String readLogs() throws IOException {
        StringBuilder added = new StringBuilder();
        for (BrokerNode node : nodes) {
            String log = Files.readString(node.log(), StandardCharsets.ISO_8859_1);
            added.append(log, logOffsets.getOrDefault(node, 0), log.length());
            logOffsets.put(node, log.length());
        }
        return added.toString();
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        authServer.close();
        for (BrokerNode node : nodes) {
            Path data = node.directory().resolve("data");
            if (Files.exists(data)) {
                ProcessFolders.delete(data);
            }
        }
    }
}
