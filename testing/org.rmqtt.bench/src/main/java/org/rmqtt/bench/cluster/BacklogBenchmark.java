package org.rmqtt.bench.cluster;

import static org.rmqtt.bench.cluster.ClusterFigures.say;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/**
 * Measures how long a client and its publisher wait when the client's session moves or fails over: first with nothing queued, then
 * with a backlog. At the end the client reads everything, which must be complete and in order.
 */
final class BacklogBenchmark {
    private static final int MESSAGE_BYTES = 10_000;
    private static final int WINDOW = 200;
    private static final int PROBE_MILLIS = 20;
    /** The publisher is watched for so long after a step. */
    private static final long WATCH_MILLIS = 3000;

    private static final String CLIENT = "backlog";

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final long megabytes;
    private final AtomicLong worstNanos = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean isProbing;
    private long published;
    private long received;

    BacklogBenchmark(BenchCluster cluster, Fleet fleet, long megabytes) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.megabytes = megabytes;
    }

    private void subscribe() throws IOException {
        fleet.await(() -> fleet.withSocket(
                cluster.ports().get(0),
                client -> client.connect(Packets.connectPersistent(CLIENT))
                        .thenCompose(connected -> client.subscribe(CLIENT))));
    }

    /** For a single node: measures its start after a kill, with nothing queued and with the backlog. */
    void runRestarts() throws IOException, InterruptedException {
        subscribe();
        restart("nothing queued");
        fill(megabytes * 1_000_000 / MESSAGE_BYTES);
        restart(megabytes + " MB queued");
        readAll();
    }

    private void restart(String label) throws IOException, InterruptedException {
        BenchNode node = cluster.nodes().get(0);
        node.kill();
        long start = System.nanoTime();
        node.launch();
        node.await(BenchCluster.UP);
        double seconds = seconds(System.nanoTime() - start);
        // the first line is rchar, which includes the jars and what the page cache had
        String read = Files.readAllLines(Path.of("/proc", Long.toString(node.pid()), "io"))
                .get(0);
        say(
                "restart: %s: up after %.1f s, with %.1f CPU-seconds and %.0f MB read",
                label,
                seconds,
                new BrokerCpu(cluster.pids()).seconds(),
                Long.parseLong(read.substring(read.indexOf(' ') + 1)) / 1e6);
    }

    void run() throws IOException, InterruptedException {
        subscribe();
        measure("warm-up");
        measure("nothing queued");
        long start = System.nanoTime();
        fill(megabytes * 1_000_000 / MESSAGE_BYTES);
        say("backlog: queued %d MB in %.0f s", megabytes, seconds(System.nanoTime() - start));
        measure(megabytes + " MB queued");
        readAll();
    }

    /** Moves the client over all nodes, and then kills the last of them. */
    private void measure(String label) throws IOException, InterruptedException {
        BenchNode leader = cluster.leader();
        List<BenchNode> others = cluster.except(leader);
        BenchNode last = others.get(1);
        Device publisher = connectPublisher(leader);
        isProbing = true;
        CompletableFuture<Void> probing = fleet.start(() -> Requests.repeat(i -> isProbing, i -> probe(publisher))
                .whenComplete((done, failure) -> isProbing = false));
        for (BenchNode node : List.of(others.get(0), leader, last)) {
            worstNanos.set(0);
            long connAck = visit(node);
            say(
                    "backlog: %s, move to node %d: CONNACK %.2f s, slowest PUBACK %.2f s",
                    label, node.id, seconds(connAck), watch());
        }
        awaitBackfill(label + ", after the moves");
        worstNanos.set(0);
        last.kill();
        say("backlog: %s, failover: slowest PUBACK %.2f s", label, watch());
        awaitBackfill(label + ", after the failover");
        isProbing = false;
        Requests.join(probing);
        fleet.execute(publisher::abort);
        last.launch();
        cluster.awaitUp(last);
    }

    /** Returns the nanoseconds until CONNACK. The client closes its socket on that packet, so it acknowledges nothing. */
    private long visit(BenchNode node) throws IOException {
        return fleet.await(() -> fleet.withSocket(
                node.mqttPort,
                client -> Requests.timed(() -> client.connect(Packets.connectPersistent(CLIENT)))
                        .thenCompose(nanos -> client.isSessionPresent()
                                ? CompletableFuture.completedFuture(nanos)
                                : CompletableFuture.failedFuture(new IOException("the session is gone")))));
    }

    /** The slowest PUBACK in seconds, until some time after the publisher has been served again. */
    private double watch() throws InterruptedException {
        long before = acknowledged.get();
        while (acknowledged.get() < before + 2 && isProbing) {
            Thread.sleep(PROBE_MILLIS);
        }
        Thread.sleep(WATCH_MILLIS);
        return seconds(worstNanos.get());
    }

    private void awaitBackfill(String label) throws IOException, InterruptedException {
        long start = System.nanoTime();
        worstNanos.set(0);
        BenchNode leader = cluster.leader();
        while (leader.figures().getOrDefault("sessions_backfilling", 0L) > 0) {
            Thread.sleep(500);
        }
        say(
                "backlog: %s: backfilled in %.0f s more, slowest PUBACK %.2f s",
                label, seconds(System.nanoTime() - start), watch());
    }

    private Device connectPublisher(BenchNode node) throws IOException {
        return fleet.await(() -> fleet.connect(node.mqttPort, Packets.connect("publisher")));
    }

    private CompletableFuture<Void> probe(Device publisher) {
        return Requests.timed(() -> publish(publisher, Long.BYTES)).thenCompose(nanos -> {
            worstNanos.accumulateAndGet(nanos, Math::max);
            acknowledged.incrementAndGet();
            return fleet.delay(PROBE_MILLIS);
        });
    }

    private CompletableFuture<Device> publish(Device publisher, int bytes) {
        return publisher.publish(
                CLIENT, false, ByteBuffer.allocate(bytes).putLong(published++).array());
    }

    private void fill(long messages) throws IOException {
        Device publisher = connectPublisher(cluster.nodes().get(0));
        fleet.awaitWithoutDeadline(
                () -> Requests.pipeline(WINDOW, i -> i < messages, i -> publish(publisher, MESSAGE_BYTES)));
        fleet.execute(publisher::abort);
    }

    private void readAll() throws IOException {
        long nanos = fleet.awaitWithoutDeadline(() ->
                Requests.timed(() -> fleet.withSocket(cluster.ports().get(0), client -> {
                    CompletableFuture<Device> messages =
                            client.receive(published, (topic, payload) -> check(payload.getLong()));
                    return client.connect(Packets.connectPersistent(CLIENT)).thenCompose(connected -> messages);
                })));
        say("backlog: received all %d messages once and in order, in %.0f s", published, seconds(nanos));
    }

    private void check(long number) throws IOException {
        if (number != received) {
            throw new IOException("expected message " + received + ", but received " + number);
        }
        received++;
    }

    private static double seconds(long nanos) {
        return (double) nanos / TimeUnit.SECONDS.toNanos(1);
    }
}
