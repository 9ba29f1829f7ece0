package org.rmqtt.core.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.TestNet;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.peer.PeerSettings;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

/** Whole brokers of one cluster in this process, each with a disk that outlives it. Used by the thread of a test. */
final class TestBrokers implements AutoCloseable {
    private static final Duration DOWN = Duration.ofMillis(500);

    private static final ClusterSettings SETTINGS = new ClusterSettings(
            DOWN,
            false,
            false,
            Duration.ofSeconds(6),
            Duration.ofSeconds(10),
            new PeerSettings(PeerSettings.DEFAULT.batchSize(), PeerSettings.DEFAULT.windowFrames(), DOWN.toNanos()));

    final TestNet net = new TestNet();

    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private final Map<Long, Life> lives = new HashMap<>();
    private final Map<Long, MemoryJournal> disks = new HashMap<>();
    private final Map<Long, Integer> writeMillis = new ConcurrentHashMap<>();

    /** One process of a node. */
    private record Life(NettyLoops loops, Broker broker) {}

    /** So many members, numbered from 1, that keep copies for each other. */
    private TestBrokers() {}

    /** Nodes that have no log in common. */
    static TestBrokers alone(int count) {
        TestBrokers brokers = new TestBrokers();
        for (long node = 1; node <= count; node++) {
            brokers.replaceDisk(node);
            brokers.launch(node);
        }
        return brokers;
    }

    TestBrokers(int count) {
        for (long node = 1; node <= count; node++) {
            replaceDisk(node);
            launch(node);
        }
        for (long node = 1; node <= count; node++) {
            join(node);
        }
        net.keepCopies();
    }

    void launch(long node) {
        NettyLoops loops = new NettyLoops(2, "nio");
        Broker broker = new Broker(node, loops);
        lives.put(node, new Life(loops, broker));
        try {
            broker.keeper().use(disks.get(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        net.add(node, broker.cluster(), loops.all());
    }

    /** A node that runs alone becomes a member. */
    void join(long node) {
        net.join(node, SETTINGS);
    }

    /** The next process of a node finds nothing. */
    void replaceDisk(long node) {
        disks.put(
                node,
                new MemoryJournal(
                        write -> writer.schedule(write, writeMillis.getOrDefault(node, 0), TimeUnit.MILLISECONDS)));
    }

    /** How long a write of a node takes from now on. */
    void slowDisk(long node, int millis) {
        writeMillis.put(node, millis);
    }

    /** Whether the disk of a node takes anything from now on. */
    void setRoom(long node, boolean hasRoom) {
        disks.get(node).setRoom(hasRoom);
        disks.get(node).whenKept(() -> {});
    }

    /** Whether a copy on the disk of a node has such a record. */
    boolean hasKept(long node, Predicate<KeptProto> kind) {
        return disks.get(node).kept().values().stream()
                .map(MemoryJournal::parse)
                .map(record -> MemoryJournal.parse(record.getCopy().getRecord().toByteArray()))
                .anyMatch(kind);
    }

    Broker broker(long node) {
        return lives.get(node).broker();
    }

    /** As {@link TestClient#connect}, on the first or the second loop of a node. */
    CompletableFuture<Boolean> connect(TestClient client, long node, int loop) {
        return client.connect(broker(node), lives.get(node).loops().all().get(loop));
    }

    /** What SIGTERM begins; when it is complete the process is to be {@linkplain #kill ended}. */
    CompletableFuture<Void> shutDown(long node) {
        Broker broker = broker(node);
        MemoryJournal disk = disks.get(node);
        return CompletableFuture.runAsync(
                () -> {
                    net.leave(node, true);
                    broker.close();
                    disk.writeUntold();
                },
                task -> new Thread(task).start());
    }

    /** Some nodes lose their power together. */
    void kill(List<Long> nodes) {
        nodes.forEach(net::crash);
        nodes.forEach(node -> disks.put(node, disks.get(node).crash()));
        net.awaitApplied();
        nodes.forEach(node -> end(lives.remove(node)));
    }

    private static void end(Life life) {
        life.broker().broadcast().close();
        life.broker().cluster().close();
        life.broker().events().close();
        life.loops().close();
    }

    boolean isAlive(long node) {
        return lives.containsKey(node);
    }

    /** A node that was killed has another process; returns when that is a member. */
    void start(long node) {
        launch(node);
        net.restarted(node);
        join(node);
    }

    @Override
    public void close() {
        net.close();
        lives.values().forEach(TestBrokers::end);
        writer.shutdownNow();
    }
}
