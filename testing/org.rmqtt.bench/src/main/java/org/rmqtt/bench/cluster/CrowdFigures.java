package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.CrowdLoad;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** More connections than one process may have files: each node has its share, from a load that is a process of its own. */
final class CrowdFigures {
    private static final int BROADCASTS = 3;

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final int each;
    private final List<Process> loads = new ArrayList<>();

    private interface Step {
        void run() throws IOException;
    }

    CrowdFigures(BenchCluster cluster, Fleet fleet, int each) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.each = each;
    }

    void run() throws IOException, InterruptedException {
        BenchNode node = cluster.except(cluster.leader()).get(0);
        int all = each * cluster.nodes().size();
        long empty = node.liveHeap();
        Device publisher = fleet.await(() -> fleet.connect(node.mqttPort, Packets.connect("bench-crowd")));
        try {
            for (int port : cluster.ports()) {
                loads.add(startLoad(CrowdLoad.class, List.of(port, each)));
            }
            measure(all + " clients connect", this::step);
            long connected = node.liveHeap();
            measure("they make " + (long) all * CrowdLoad.SUBSCRIPTIONS + " subscriptions", this::step);
            ClusterFigures.say(
                    "crowd: live heap of a node %d MB empty, %d MB connected, %d MB subscribed",
                    empty >> 20, connected >> 20, node.liveHeap() >> 20);
            for (int i = 0; i < BROADCASTS; i++) {
                measure("each gets a message of QoS 1", () -> {
                    fleet.execute(() -> publisher.publish(CrowdLoad.EVERYBODY));
                    step();
                });
            }
            node.mark();
            cluster.keys("raft.snapshot_entries = 100");
            Matcher written = node.awaitSnapshot();
            ClusterFigures.say("crowd: a snapshot has %s bytes, written in %s ms", written.group(1), written.group(2));
        } finally {
            loads.forEach(BenchNode::end);
        }
    }

    /** Starts a load generator as a process. */
    static Process startLoad(Class<?> main, List<Integer> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        arguments.forEach(argument -> command.add(argument.toString()));
        Process load = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BenchNode.endWithUs(load);
        return load;
    }

    /** All loads take their next step at once. */
    private void step() throws IOException {
        for (Process load : loads) {
            load.getOutputStream().write('\n');
            load.getOutputStream().flush();
        }
        for (Process load : loads) {
            if (load.getInputStream().read() < 0) {
                throw new IOException("a load generator failed");
            }
        }
    }

    private void measure(String what, Step step) throws IOException {
        BrokerCpu cpu = new BrokerCpu(cluster.pids());
        double before = cpu.seconds();
        long from = System.nanoTime();
        step.run();
        ClusterFigures.say(
                "crowd: %s in %.1f s and %.1f CPU-seconds of all nodes",
                what, (System.nanoTime() - from) / 1e9, cpu.seconds() - before);
    }
}
