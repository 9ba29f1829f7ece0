package org.rmqtt.core.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.topic.tree.TopicTrees;

/** Standalone brokers on real threads, each with a disk that outlives it. Only the thread of the test uses this class. */
final class TestBrokers implements AutoCloseable {
    private final ExecutorService writer = Executors.newSingleThreadExecutor();
    private final Map<Long, Incarnation> running = new HashMap<>();
    private final Map<Long, MemoryJournal> disks = new HashMap<>();

    /** One process of a node. */
    private record Incarnation(NettyLoops loops, Broker broker) {
        void end() {
            broker.broadcast().close();
            broker.cluster().close();
            broker.events().close();
            loops.close();
        }
    }

    /** Starts so many nodes, numbered from 1. */
    TestBrokers(int count) {
        for (long node = 1; node <= count; node++) {
            disks.put(node, new MemoryJournal(writer));
            start(node);
        }
    }

    /** Starts a process, which recovers from the disk of its node. */
    void start(long node) {
        NettyLoops loops = new NettyLoops(2, "nio");
        Broker broker = new Broker(SystemEnvironment.INSTANCE, node, loops, new TopicTrees());
        running.put(node, new Incarnation(loops, broker));
        try {
            broker.journal().use(disks.get(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The disk of a node accepts no more writes. */
    void fillDisk(long node) {
        disks.get(node).setRoom(false);
        disks.get(node).whenKept(() -> {});
    }

    Broker broker(long node) {
        return running.get(node).broker();
    }

    /** As {@link TestClient#connect}, on the first or the second loop of a node. */
    CompletableFuture<Boolean> connect(TestClient client, long node, int loop) {
        return client.connect(broker(node), running.get(node).loops().all().get(loop));
    }

    /** A node loses power. */
    void kill(long node) {
        disks.put(node, disks.get(node).crash());
        running.remove(node).end();
    }

    boolean isAlive(long node) {
        return running.containsKey(node);
    }

    @Override
    public void close() {
        running.values().forEach(Incarnation::end);
        writer.shutdownNow();
    }
}
