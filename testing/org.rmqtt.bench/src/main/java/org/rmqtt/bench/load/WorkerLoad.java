package org.rmqtt.bench.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A hundred publishers of numbered QoS 1 messages, and workers that share them through a queue or a shared subscription. One thread only. */
public final class WorkerLoad implements AutoCloseable {
    private static final int PUBLISHERS = 100;
    private static final int WINDOW = 16 * PUBLISHERS;
    private static final int PAYLOAD = 64;
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final List<Integer> ports;
    private final String name;
    private final Selector selector = Selector.open();
    private final List<LoadConnection> publishers = new ArrayList<>();
    private final List<LoadConnection> workers = new ArrayList<>();
    private final List<LoadConnection> hungWorkers = new ArrayList<>();
    /** The numbers that have reached any worker, even a hung one. */
    private final BitSet delivered = new BitSet();

    private final BitSet processed = new BitSet();
    private int deliveredCount;
    private int processedCount;
    private int responses;
    private int sent;
    private int acknowledged;

    /** Connects the publishers to the nodes in turn. Their topics are {@code NAME/0} to {@code NAME/99}. */
    public WorkerLoad(List<Integer> ports, String name) throws IOException {
        this.ports = ports;
        this.name = name;
        for (int i = 0; i < PUBLISHERS; i++) {
            publishers.add(new LoadConnection(
                    new Events(false), selector, address(i), name + "-publisher" + i, name + "/" + i, 1));
        }
        await("CONNACK", () -> responses == PUBLISHERS);
    }

    private InetSocketAddress address(int client) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(client % ports.size()));
    }

    /** Connects workers to the nodes in turn. The first {@code hung} of them acknowledge nothing. */
    public void addWorkers(int count, int hung, String filter, boolean isClean) throws IOException {
        int expected = responses + 2 * count;
        for (int i = 0; i < count; i++) {
            LoadConnection worker = new LoadConnection(
                    new Events(i < hung), selector, address(i), name + "-worker" + i, null, 1, isClean);
            if (i < hung) {
                worker.hang();
                hungWorkers.add(worker);
            }
            worker.subscribe(filter, 1);
            workers.add(worker);
        }
        await("SUBACK", () -> responses == expected);
    }

    /**
     * Publishes until either limit is reached, and waits for the messages in flight.
     *
     * @return how many messages it has published
     */
    public int publish(int maxMessages, long maxNanos) throws IOException {
        int first = sent;
        long start = System.nanoTime();
        while (sent - first < maxMessages && System.nanoTime() - start < maxNanos) {
            await("a free window", () -> sent - completed() <= WINDOW * 3 / 4);
            for (; sent - completed() < WINDOW && sent - first < maxMessages; sent++) {
                publishers.get(sent % PUBLISHERS).publish(PAYLOAD, sent);
            }
            for (LoadConnection publisher : publishers) {
                publisher.flush();
            }
        }
        await("the messages in flight", () -> completed() == sent);
        return sent - first;
    }

    /** If there are workers, a message stays in the publishers' window until one has received it, so that no backlog builds up. */
    private int completed() {
        return workers.isEmpty() ? acknowledged : Math.min(acknowledged, deliveredCount);
    }

    /** Disconnects the hung workers, waits until another has acknowledged each message, and fails if one is lost. */
    public void awaitProcessed() throws IOException {
        for (LoadConnection worker : hungWorkers) {
            worker.close();
        }
        await("all messages", () -> processedCount == sent);
    }

    private void await(String what, BooleanSupplier condition) throws IOException {
        long progressNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            int before = processedCount;
            LoadConnection.turn(selector, 100);
            if (processedCount > before) {
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > STALL_NANOS) {
                throw new IOException("%s: timeout waiting for %s; %d messages sent, %d acknowledged, %d processed"
                        .formatted(name, what, sent, acknowledged, processedCount));
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (List<LoadConnection> connections : List.of(publishers, workers)) {
            for (LoadConnection connection : connections) {
                connection.close();
            }
        }
        selector.close();
    }

    private final class Events implements LoadEvents {
        private final boolean isHung;

        Events(boolean isHung) {
            this.isHung = isHung;
        }

        @Override
        public void connected(LoadConnection connection, int returnCode) {
            responses++;
        }

        @Override
        public void subscribed(LoadConnection connection) {
            responses++;
        }

        @Override
        public void acknowledged() {
            acknowledged++;
        }

        /** This load sends the number of a message where others send its time. */
        @Override
        public void received(long number) {
            deliveredCount += add(delivered, (int) number);
            processedCount += isHung ? 0 : add(processed, (int) number);
        }

        private static int add(BitSet numbers, int number) {
            boolean isNew = !numbers.get(number);
            numbers.set(number);
            return isNew ? 1 : 0;
        }
    }
}
