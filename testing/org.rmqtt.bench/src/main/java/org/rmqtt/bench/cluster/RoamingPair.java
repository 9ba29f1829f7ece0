package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A publisher of numbered QoS 1 messages and their receiver, with persistent sessions; each takes the next node when its own goes. */
final class RoamingPair implements AutoCloseable {
    private static final long PAUSE_NANOS = 5_000_000;
    private static final long LAST_MILLIS = 10_000;

    private final List<Integer> ports;
    private final String name;
    private final Thread publisher;
    private final Set<String> got = ConcurrentHashMap.newKeySet();
    private final AtomicLong repeated = new AtomicLong();
    private volatile long acknowledged;
    private volatile long longestNanos;
    private volatile boolean publishes = true;
    private volatile boolean receives = true;

    /** Of the publisher: when the message that is not acknowledged was sent first, or 0. */
    private long sentNanos;

    private interface Step {
        void on(MqttClient client) throws IOException;
    }

    /** Begins at two places of a list of ports. */
    RoamingPair(List<Integer> ports, int from, int to) throws IOException {
        this.ports = ports;
        this.name = "roam-" + from + "-" + to;
        try (MqttClient client = new MqttClient(ports.get(to))) {
            client.connect(name + "-to", false);
            client.subscribe(name + "/#");
        }
        roam(name + "-to", to, () -> receives, this::receive);
        publisher = roam(name + "-from", from, () -> publishes || sentNanos != 0, this::publish);
    }

    private Thread roam(String clientId, int first, BooleanSupplier goesOn, Step step) {
        Thread thread = new Thread(() -> {
            for (int node = first; goesOn.getAsBoolean(); node++) {
                try (MqttClient client = new MqttClient(ports.get(node % ports.size()))) {
                    client.connect(clientId, false);
                    while (goesOn.getAsBoolean()) {
                        step.on(client);
                    }
                } catch (IOException e) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void publish(MqttClient client) throws IOException {
        sentNanos = sentNanos == 0 ? System.nanoTime() : sentNanos;
        client.publish(name + "/" + acknowledged);
        client.await(MqttClient.PUBACK);
        longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
        sentNanos = 0;
        acknowledged = acknowledged + 1;
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    private void receive(MqttClient client) throws IOException {
        if (!got.add(client.await(MqttClient.PUBLISH).topic())) {
            repeated.incrementAndGet();
        }
    }

    /** The longest time to a PUBACK since the last call, with the time to another node. */
    double takeLongestMillis() {
        long nanos = longestNanos;
        longestNanos = 0;
        return nanos / 1e6;
    }

    long acknowledged() {
        return acknowledged;
    }

    long repeated() {
        return repeated.get();
    }

    long lost() {
        return acknowledged - got.size();
    }

    /** Stops publishing, and waits for what is under way. */
    @Override
    public void close() {
        publishes = false;
        long end = System.currentTimeMillis() + LAST_MILLIS;
        while ((publisher.isAlive() || lost() > 0) && System.currentTimeMillis() < end) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        receives = false;
    }
}
