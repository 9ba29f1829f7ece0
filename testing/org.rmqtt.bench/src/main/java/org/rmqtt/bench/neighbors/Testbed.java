package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.bench.cluster.BenchCluster;
import org.rmqtt.bench.cluster.BenchNode;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.ProcessFolders;

/**
 * What one troublemaker after the other runs against: the brokers, their users, their retained messages and the authentication service.
 * Closing deletes the brokers' data, and leaves their logs.
 */
final class Testbed implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final int MAX_WARM_UPS = 4;

    private static final int START_TIMEOUT_SECONDS = 180;
    private static final int RETAINED_MESSAGES = 100_000;

    final Topology topology;
    final NeighborSettings settings;
    final List<BenchNode> nodes;
    final AuthServer authServer;

    private final Path directory;
    private final BenchCluster cluster;
    private final AtomicInteger logins = new AtomicInteger();
    private boolean hasRetainedMessages;

    Testbed(Topology topology, NeighborSettings settings) throws IOException {
        this.topology = topology;
        this.settings = settings;
        directory =
                Files.createTempDirectory(settings.directory(), topology.label().replace(' ', '-') + "-");
        cluster = new BenchCluster(
                settings.home().resolve("run/target/rmqtt.jar"),
                directory,
                topology.nodes(),
                List.of("-Xlog:gc:stdout:time"));
        nodes = cluster.nodes();
        authServer = new AuthServer();
    }

    void start() throws IOException, InterruptedException {
        BrokerSetup setup = new BrokerSetup(settings, Passwords.lines(topology, plannedLogins()));
        for (BenchNode node : nodes) {
            if (topology.isMosquitto()) {
                setup.launchMosquitto(node);
            } else {
                setup.launchRmqtt(node, cluster, authServer.url());
            }
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (unreadyNodes() > 0 || !nodes.stream().allMatch(BenchNode::isTlsListening)) {
            if (exitedNodes() > 0 || System.nanoTime() - deadline > 0) {
                throw new IOException(topology.label() + " failed to start; see the logs in " + directory);
            }
            Thread.sleep(200);
        }
    }

    /** The nodes in turn, for any index. */
    BenchNode node(int index) {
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
            fleet.awaitAll(
                    publishers,
                    i -> fleet.connect(node(0).mqttPort, Packets.connect("filler" + i))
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
        return nodes.stream().filter(node -> !node.process().isAlive()).count();
    }

    /** What the nodes have logged since the last call. */
    String readLogs() throws IOException {
        StringBuilder added = new StringBuilder();
        for (BenchNode node : nodes) {
            added.append(node.process().mark());
        }
        return added.toString();
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(BenchNode::kill);
        authServer.close();
        for (BenchNode node : nodes) {
            Path data = node.directory().resolve("data");
            if (Files.exists(data)) {
                ProcessFolders.delete(data);
            }
        }
    }
}
