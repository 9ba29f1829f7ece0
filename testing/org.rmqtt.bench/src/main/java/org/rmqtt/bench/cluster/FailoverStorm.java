package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.CrowdLoad;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.FailoverLoad;
import org.rmqtt.bench.load.FailoverLoad.Step;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** Kills a node with many persistent clients, which all reconnect to the other nodes at once. */
final class FailoverStorm {
    private static final int TIMEOUT_SECONDS = 60;

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final int clientsPerNode;
    private final Map<BenchNode, Process> loads = new LinkedHashMap<>();

    FailoverStorm(BenchCluster cluster, Fleet fleet, int clients) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.clientsPerNode = clients / cluster.nodes().size();
    }

    void run(boolean killsLeader) throws IOException, InterruptedException {
        try {
            setUp();
            BenchNode leader = cluster.leader();
            BenchNode victim = killsLeader ? leader : cluster.except(leader).get(0);
            ClusterFigures.say("failover-storm: killing node %d; the leader is node %d", victim.id, leader.id);
            try {
                failOver(victim);
            } finally {
                printWarnings(victim);
            }
            checkLiveness(victim);
        } finally {
            loads.values().forEach(BenchNode::end);
        }
    }

    private void setUp() throws IOException {
        for (BenchNode node : cluster.nodes()) {
            List<Integer> arguments = new ArrayList<>(List.of(clientsPerNode, node.mqttPort));
            cluster.except(node).forEach(other -> arguments.add(other.mqttPort));
            loads.put(node, CrowdFigures.startLoad(FailoverLoad.class, arguments));
        }
        long start = System.nanoTime();
        step(loads.values(), Step.SET_UP);
        deliverToAll(cluster.nodes().get(0), 0);
        ClusterFigures.say(
                "failover-storm: %d persistent clients with %d subscriptions each are served after %.1f s",
                clientsPerNode * loads.size(), CrowdLoad.SUBSCRIPTIONS, secondsSince(start));
        new BrokerCpu(cluster.pids()).awaitIdle();
    }

    private void failOver(BenchNode victim) throws IOException, InterruptedException {
        List<BenchNode> survivors = cluster.except(victim);
        BrokerCpu cpu = new BrokerCpu(survivors.stream().map(BenchNode::pid).toList());
        double cpuBefore = cpu.seconds();
        long start = System.nanoTime();
        victim.kill();
        int retries = step(List.of(Objects.requireNonNull(loads.get(victim))), Step.RECONNECT);
        ClusterFigures.say(
                "failover-storm: %d clients have resumed their sessions after %.1f s, with %d retries and %.1f CPU-seconds of the nodes",
                clientsPerNode, secondsSince(start), retries, cpu.seconds() - cpuBefore);
        deliverToAll(survivors.get(0), 1);
        ClusterFigures.say(
                "failover-storm: all clients have received a new message after %.1f s and %.1f CPU-seconds of the nodes",
                secondsSince(start), cpu.seconds() - cpuBefore);
        awaitDeclaredDown(victim);
        // The survivors are still busy with replacing the lost replicas, which must not look like a failure either.
        cpu.awaitIdle();
    }

    private void deliverToAll(BenchNode node, long number) throws IOException {
        Device publisher = fleet.await(() -> fleet.connect(node.mqttPort, Packets.connect("bench-failover-" + number)));
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        // The time to PUBACK is not a part of the result.
        fleet.execute(() -> publisher.send(Packets.publish(1, Packets.QOS_1, CrowdLoad.EVERYBODY, payload)));
        step(loads.values(), Step.RECEIVE);
        fleet.execute(publisher::abort);
    }

    private void printWarnings(BenchNode victim) throws IOException {
        for (BenchNode node : cluster.except(victim)) {
            node.said()
                    .lines()
                    .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                    .limit(10)
                    .forEach(line -> ClusterFigures.say("  node %d: %s", node.id, line));
        }
    }

    /** Fails if a survivor was declared down at any time. */
    private void checkLiveness(BenchNode victim) throws IOException {
        for (BenchNode node : cluster.except(victim)) {
            if (isDeclaredDown(node)) {
                throw new IOException("node " + node.id + " was declared down although it was running");
            }
        }
        ClusterFigures.say("failover-storm: no other node was declared down");
    }

    /** Also shows that the log line, on which the check of the other nodes relies, has not changed. */
    private void awaitDeclaredDown(BenchNode victim) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (secondsSince(start) < TIMEOUT_SECONDS) {
            if (isDeclaredDown(victim)) {
                return;
            }
            Thread.sleep(100);
        }
        throw new IOException("node " + victim.id + " was killed, but not declared down");
    }

    private boolean isDeclaredDown(BenchNode subject) throws IOException {
        for (BenchNode node : cluster.nodes()) {
            if (node.said().contains("Node " + subject.id + " is declared down")) {
                return true;
            }
        }
        return false;
    }

    /** Lets these loads do a step at the same time, and returns the sum of their answers. */
    private static int step(Collection<Process> loads, Step step) throws IOException {
        for (Process load : loads) {
            Writer out = load.outputWriter(StandardCharsets.UTF_8);
            out.write(step + "\n");
            out.flush();
        }
        int sum = 0;
        for (Process load : loads) {
            String answer = load.inputReader(StandardCharsets.UTF_8).readLine();
            if (answer == null) {
                throw new IOException("a load generator failed in step " + step);
            }
            sum += Integer.parseInt(answer);
        }
        return sum;
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
