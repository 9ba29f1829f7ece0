package org.rmqtt.bench.cluster;

import static org.rmqtt.bench.cluster.ClusterFigures.say;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/** Kills a node of a cluster whose sessions are all offline, and measures how long commands for those devices wait for their PUBACK. */
final class SleepingFleetBenchmark {
    /** So many devices of a node are set up together, which lets them share log entries and fsyncs. */
    private static final int BATCH = 400;

    private static final int ATTEMPTS = 10;

    /** The devices that get a command, of each node. They are spread over the order in which the sessions began. */
    private static final int PROBES = 10;

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final int devicesPerNode;

    private record Command(Device publisher, String topic) {}

    SleepingFleetBenchmark(BenchCluster cluster, Fleet fleet, int devices) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.devicesPerNode = devices / cluster.nodes().size();
    }

    void run(boolean killsLeader) throws IOException, InterruptedException {
        createSessions();
        new BrokerCpu(cluster.pids()).awaitIdle();
        BenchNode leader = cluster.leader();
        failOver(killsLeader ? leader : cluster.except(leader).get(0));
    }

    private static String device(BenchNode node, long number) {
        return "device/" + node.id + "/" + number;
    }

    private void createSessions() throws IOException {
        List<BenchNode> nodes = cluster.nodes();
        long nanos = fleet.awaitWithoutDeadline(() -> Requests.timed(
                () -> Requests.pipeline(nodes.size(), i -> i < nodes.size(), i -> createSessions(nodes.get((int) i)))));
        say("sleeping-fleet: %d sessions are offline after %.0f s", devicesPerNode * nodes.size(), nanos / 1e9);
    }

    private CompletableFuture<Void> createSessions(BenchNode node) {
        return Requests.repeat(batch -> batch * BATCH < devicesPerNode, batch -> createBatch(node, batch * BATCH, 1));
    }

    /** An overloaded node refuses a CONNECT, which a device then repeats. */
    private CompletableFuture<Void> createBatch(BenchNode node, long first, int attempt) {
        long count = Math.min(BATCH, devicesPerNode - first);
        return visit(node, first, count).exceptionallyCompose(failure -> {
            if (attempt == ATTEMPTS) {
                return CompletableFuture.failedFuture(failure);
            }
            say(
                    "sleeping-fleet: repeating the set-up of %d devices: %s",
                    count, Requests.cause(failure).getMessage());
            return fleet.delay(1000 * attempt).thenCompose(elapsed -> createBatch(node, first, attempt + 1));
        });
    }

    /** Opens the sockets one by one, without waiting for CONNACK, and closes them together. */
    private CompletableFuture<Void> visit(BenchNode node, long first, long count) {
        List<Device> clients = new ArrayList<>();
        List<CompletableFuture<Device>> subscriptions = new ArrayList<>();
        return Requests.repeat(
                        i -> i < count,
                        i -> fleet.open(node.mqttPort).thenAccept(client -> {
                            String id = device(node, first + i);
                            clients.add(client);
                            subscriptions.add(client.connect(Packets.connectPersistent(id))
                                    .thenCompose(connected -> client.subscribe(id)));
                        }))
                .thenCompose(opened -> CompletableFuture.allOf(subscriptions.toArray(CompletableFuture<?>[]::new)))
                .whenComplete((subscribed, failure) -> clients.forEach(Device::abort));
    }

    private void failOver(BenchNode victim) throws IOException, InterruptedException {
        List<BenchNode> survivors = cluster.except(victim);
        BenchNode entry = survivors.get(0);
        List<Command> ofVictim = commands(entry, victim, 0);
        List<Command> ofSurvivor = commands(entry, survivors.get(1), 0);
        List<Command> later = commands(entry, victim, 1);
        long killed = System.nanoTime();
        victim.kill();
        CompletableFuture<Long> victimAck = fleet.start(() -> send(ofVictim));
        CompletableFuture<Long> survivorAck = fleet.start(() -> send(ofSurvivor));
        long detected = cluster.awaitDeclaredDown(victim);
        BrokerCpu cpu = new BrokerCpu(survivors.stream().map(BenchNode::pid).toList());
        double cpuBefore = cpu.seconds();
        say("sleeping-fleet: node %d is declared down after %.1f s", victim.id, (detected - killed) / 1e9);
        say(
                "sleeping-fleet: last PUBACK for its devices after %.1f s, and %.1f CPU-seconds of the nodes since then",
                (Requests.join(victimAck) - killed) / 1e9, cpu.seconds() - cpuBefore);
        say(
                "sleeping-fleet: last PUBACK for devices of another node after %.1f s",
                (Requests.join(survivorAck) - killed) / 1e9);
        say(
                "sleeping-fleet: the next commands for its devices wait %.1f s",
                fleet.awaitWithoutDeadline(() -> Requests.timed(() -> send(later))) / 1e9);
    }

    /** Each has a connection of its own. */
    private List<Command> commands(BenchNode entry, BenchNode owner, int offset) throws IOException {
        List<Command> commands = new ArrayList<>();
        for (int number : IntStream.rangeClosed(1, PROBES)
                .map(i -> i * devicesPerNode / PROBES - 1 - offset)
                .toArray()) {
            String device = device(owner, number);
            commands.add(new Command(
                    fleet.await(() -> fleet.connect(entry.mqttPort, Packets.connect("for-" + device))), device));
        }
        return commands;
    }

    /** Sends the commands at once, and completes with the time of the last PUBACK. */
    private static CompletableFuture<Long> send(List<Command> commands) {
        return CompletableFuture.allOf(commands.stream()
                        .map(command ->
                                command.publisher().publish(command.topic()).thenAccept(Device::abort))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(acknowledged -> System.nanoTime());
    }
}
