package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** What a client sees when the leader is killed, and of a publish right after a SUBACK. */
final class FailureFigures {
    /** raft.heartbeat times raft.election_tick as in the seed: the shortest election time-out. */
    private static final double ELECTION_MILLIS = 1000;

    private FailureFigures() {}

    static void failover(BenchCluster cluster, Fleet fleet, int repetitions) throws IOException, InterruptedException {
        List<Double> back = new ArrayList<>();
        List<Double> gaps = new ArrayList<>();
        for (int i = 0; i < repetitions; i++) {
            BenchNode leader = cluster.leader();
            List<BenchNode> others = cluster.except(leader);
            try (SteadyStream stream = new SteadyStream(fleet, others.get(0).mqttPort, others.get(1).mqttPort)) {
                Thread.sleep(2000);
                double before = stream.longestGapMillis();
                long from = System.nanoTime();
                leader.kill();
                back.add((untilServed(fleet, others.get(0).mqttPort, "bench-failover-" + i) - from) / 1e6);
                Thread.sleep(8000);
                gaps.add(stream.longestGapMillis());
                ClusterFigures.say(
                        "failover: served again after %.0f ms; longest gap %.0f ms, %.0f ms before",
                        back.get(i), gaps.get(i), before);
            }
            leader.launch();
            cluster.awaitUp(leader);
            Thread.sleep(3000);
        }
        Collections.sort(back);
        Collections.sort(gaps);
        ClusterFigures.say(
                "failover: median %.0f ms, most %.0f ms, that is %.1f and %.1f election time-outs of %.0f ms",
                median(back),
                back.get(repetitions - 1),
                median(back) / ELECTION_MILLIS,
                back.get(repetitions - 1) / ELECTION_MILLIS,
                ELECTION_MILLIS);
        ClusterFigures.say(
                "failover: longest gap between survivors: median %.0f ms, most %.0f ms",
                median(gaps), gaps.get(repetitions - 1));
    }

    static double median(List<Double> sorted) {
        return sorted.get(sorted.size() / 2);
    }

    /** Tries until CONNECT and SUBSCRIBE have succeeded, and returns the time of the SUBACK. */
    static long untilServed(Fleet fleet, int port, String clientId) throws IOException {
        Function<Device, CompletableFuture<Long>> probe = client -> client.timeout(10_000)
                .connect(Packets.connect(clientId))
                .thenCompose(connected -> client.subscribe("bench/failover/" + clientId))
                .thenApply(subscribed -> System.nanoTime());
        return fleet.awaitWithoutDeadline(() -> fleet.retry(10, () -> true, attempt -> fleet.withSocket(port, probe)));
    }

    static void ack(BenchCluster cluster, Fleet fleet, int tries) throws IOException {
        List<Device> subscribers = new ArrayList<>();
        List<Device> publishers = new ArrayList<>();
        for (BenchNode node : cluster.nodes()) {
            subscribers.add(
                    fleet.await(() -> fleet.connect(node.mqttPort, Packets.connect("bench-ack-to-" + node.id))));
            publishers.add(
                    fleet.await(() -> fleet.connect(node.mqttPort, Packets.connect("bench-ack-from-" + node.id))));
        }
        int lost = 0;
        for (int i = 0; i < tries; i++) {
            Device subscriber = subscribers.get(i % 3);
            Device publisher = publishers.get((i + 1 + i / 3 % 2) % 3);
            String topic = "bench/ack/" + i;
            // One chain, so that the PUBLISH follows the SUBACK without a thread hand-off.
            if (!fleet.await(() ->
                    subscriber.subscribe(topic).thenCompose(subscribed -> isDelivered(publisher, subscriber, topic)))) {
                lost++;
            }
        }
        ClusterFigures.say("ack: %d lost of %d", lost, tries);
    }

    /** Publishes a message, and completes with whether it arrived within 3 s. Fails if either connection closes. */
    private static CompletableFuture<Boolean> isDelivered(Device publisher, Device subscriber, String topic) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Function<Throwable, Device> fail = failure -> {
            result.completeExceptionally(failure);
            return null;
        };
        subscriber
                .receive(Long.MAX_VALUE, (received, payload) -> {
                    if (received.equals(topic)) {
                        result.complete(true);
                    }
                })
                .exceptionally(fail);
        publisher.publish(topic).exceptionally(fail);
        return result.completeOnTimeout(false, 3, TimeUnit.SECONDS);
    }
}
