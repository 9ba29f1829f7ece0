package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.DurableLoad;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/** What the second copy of persistent sessions costs, and what their clients see when nodes go. */
final class DurableFigures {
    private static final int PAIRS = 100;
    private static final int MESSAGES = 1_000_000;
    private static final int PATIENCE_SECONDS = 60;
    private static final int WARM_UPS = 3;
    private static final int CLIENTS = 20;
    private static final int MOVES = 12;
    private static final long CALM_MILLIS = 3000;

    private DurableFigures() {}

    /** Messages for absent clients on one node and on three, in turn. */
    static void copies(BenchCluster alone, BenchCluster cluster, int repetitions) throws IOException {
        List<Double> ratios = new ArrayList<>();
        for (int i = -WARM_UPS; i < repetitions; i++) {
            double one = perCpuSecond(alone);
            double three = perCpuSecond(cluster);
            ClusterFigures.say("copies: %.0f acknowledged per CPU-second of three nodes, %.0f alone", three, one);
            if (i >= 0) {
                ratios.add(three / one);
            }
        }
        say("copies: ratio", ratios);
    }

    private static double perCpuSecond(BenchCluster nodes) throws IOException {
        try (DurableLoad load = new DurableLoad(nodes.ports(), nodes::pids, PAIRS, PAIRS)) {
            return load.publish(PAIRS, MESSAGES, PATIENCE_SECONDS);
        }
    }

    private static void say(String what, List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        ClusterFigures.say(
                "%s median %.2f, from %.2f to %.2f",
                what, FailureFigures.median(sorted), sorted.get(0), sorted.get(sorted.size() - 1));
    }

    /** From the end of a node until its clients have a waiting message elsewhere; each third time that node is the leader. */
    static void reconnect(BenchCluster cluster, Fleet fleet, int repetitions) throws IOException, InterruptedException {
        List<Double> all = new ArrayList<>();
        for (int round = 0; round < repetitions; round++) {
            BenchNode leader = cluster.leader();
            BenchNode owner = round % 3 == 2 ? leader : cluster.except(leader).get(round % 3);
            String topic = "reconnect-" + round + "-";
            // a node that has just started has not loaded the code by which sessions move
            for (int i = 0; i < MOVES; i++) {
                queueOne(fleet, cluster.nodes().get(i % 3), "warm-up-" + i / 6 + topic);
            }
            Thread.sleep(CALM_MILLIS);
            queueOne(fleet, owner, topic);
            long from = System.nanoTime();
            owner.kill();
            List<CompletableFuture<Long>> arrivals = IntStream.range(0, CLIENTS)
                    .mapToObj(i -> fleet.start(
                            () -> fetchOne(fleet, cluster.except(owner).get(i % 2), topic + i)))
                    .toList();
            List<Double> seconds = new ArrayList<>();
            for (CompletableFuture<Long> arrival : arrivals) {
                seconds.add((Requests.join(arrival) - from) / 1e9);
            }
            say("reconnect: seconds after the " + (owner == leader ? "leader" : "follower") + " was killed,", seconds);
            all.addAll(seconds);
            start(cluster, owner);
        }
        say("reconnect: seconds,", all);
    }

    private static void queueOne(Fleet fleet, BenchNode node, String topic) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            byte[] connect = Packets.connectPersistent(topic + i);
            fleet.await(() -> fleet.withSocket(
                    node.mqttPort,
                    client -> client.connect(connect).thenCompose(connected -> client.subscribe(topic))));
        }
        fleet.await(() -> fleet.withSocket(
                node.mqttPort,
                publisher ->
                        publisher.connect(Packets.connect(topic)).thenCompose(connected -> publisher.publish(topic))));
    }

    /** Completes with the time at which the client received a message. */
    private static CompletableFuture<Long> fetchOne(Fleet fleet, BenchNode node, String clientId) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        Function<Device, CompletableFuture<Long>> fetch = client -> {
            CompletableFuture<Long> arrival =
                    client.receive(1, (topic, payload) -> {}).thenApply(received -> System.nanoTime());
            return client.connect(Packets.connectPersistent(clientId)).thenCompose(connected -> arrival);
        };
        return fleet.retry(10, () -> System.nanoTime() <= end, attempt -> fleet.withSocket(node.mqttPort, fetch))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new IOException(clientId + " did not receive its message", failure)));
    }

    private static void start(BenchCluster cluster, BenchNode node) throws IOException, InterruptedException {
        node.launch();
        cluster.awaitUp(node);
        Thread.sleep(CALM_MILLIS);
    }

    /** One node after the other is ended in order and started, with a pair of clients from each node to each. */
    static void rolling(BenchCluster cluster, Fleet fleet) throws IOException, InterruptedException {
        int nodes = cluster.nodes().size();
        List<RoamingPair> pairs = new ArrayList<>();
        try {
            for (int i = 0; i < nodes * nodes; i++) {
                pairs.add(new RoamingPair(fleet, cluster.ports(), i / nodes, i % nodes));
            }
            Thread.sleep(2 * CALM_MILLIS);
            longestMillis(pairs);
            for (BenchNode node : cluster.nodes()) {
                node.process().stop();
                start(cluster, node);
                ClusterFigures.say("rolling: node %d, longest time to PUBACK %.0f ms", node.id, longestMillis(pairs));
            }
        } finally {
            pairs.forEach(RoamingPair::close);
        }
        ClusterFigures.say(
                "rolling: %d acknowledged, %d lost, %d repeated",
                pairs.stream().mapToLong(RoamingPair::acknowledged).sum(),
                pairs.stream().mapToLong(RoamingPair::lost).sum(),
                pairs.stream().mapToLong(RoamingPair::repeated).sum());
    }

    private static double longestMillis(List<RoamingPair> pairs) {
        return pairs.stream().mapToDouble(RoamingPair::takeLongestMillis).max().orElseThrow();
    }
}
