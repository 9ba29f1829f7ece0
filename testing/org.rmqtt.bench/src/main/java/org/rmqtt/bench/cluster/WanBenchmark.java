package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.bench.load.Requests;

/** The time to CONNACK and SUBACK of a new persistent client, with distant nodes and slow disks. */
final class WanBenchmark {
    private static final String PROXY_ADDRESS = "127.0.0.2";
    private static final int WARM_UP_CLIENTS = 20;
    private static final int CLIENTS = 50;

    private final Duration roundTrip;
    private final Duration fsync;
    private int nextClient;

    private record Latencies(long connackNanos, long subackNanos) {}

    WanBenchmark(Duration roundTrip, Duration fsync) {
        this.roundTrip = roundTrip;
        this.fsync = fsync;
    }

    void run(Path jar, int loops, String keys) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("rmqtt-bench");
        try (LinkProxy proxy = new LinkProxy(roundTrip);
                Fleet fleet = new Fleet()) {
            Path library = SlowFsync.compile(directory, fsync);
            try (BenchCluster cluster = BenchCluster.start(jar, loops, keys, nodes -> prepare(nodes, proxy, library))) {
                measure(fleet, "leader", cluster.leader().mqttPort);
                measure(fleet, "follower", cluster.followerPort());
            }
        } finally {
            ProcessFolders.delete(directory);
        }
    }

    /** Each node resolves its own name to the address that it binds, and the other names to the proxy. */
    private static void prepare(List<BenchNode> nodes, LinkProxy proxy, Path library) throws IOException {
        for (BenchNode node : nodes) {
            String hosts = nodes.stream()
                    .map(each -> (each == node ? "127.0.0.1" : PROXY_ADDRESS) + " node" + each.id + "\n")
                    .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
            node.useHostsFile("node" + node.id, hosts);
            node.setVariable("LD_PRELOAD", library.toString());
            proxy.forward(PROXY_ADDRESS, node.nodePort);
            proxy.forward(PROXY_ADDRESS, node.raftPort);
        }
    }

    private static CompletableFuture<Latencies> visit(Device client, String id) {
        return Requests.timed(() -> client.connect(Packets.connectPersistent(id)))
                .thenCompose(connack -> Requests.timed(() -> client.subscribe("bench/" + id))
                        .thenApply(suback -> new Latencies(connack, suback)));
    }

    private void measure(Fleet fleet, String role, int port) throws IOException {
        Histogram connack = new Histogram(3);
        Histogram suback = new Histogram(3);
        for (int i = -WARM_UP_CLIENTS; i < CLIENTS; i++) {
            String id = "wan-" + nextClient++;
            Latencies latencies = fleet.await(() -> fleet.withSocket(port, client -> visit(client, id)));
            if (i >= 0) {
                connack.recordValue(latencies.connackNanos());
                suback.recordValue(latencies.subackNanos());
            }
        }
        ClusterFigures.say(
                "wan: round trip %d ms, fsync +%d ms, on the %s: p50 CONNACK %.0f ms, p50 SUBACK %.0f ms",
                roundTrip.toMillis(),
                fsync.toMillis(),
                role,
                connack.getValueAtPercentile(50) / 1e6,
                suback.getValueAtPercentile(50) / 1e6);
    }
}
