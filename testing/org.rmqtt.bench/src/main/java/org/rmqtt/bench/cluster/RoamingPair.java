package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/** A publisher of numbered QoS 1 messages and their receiver, with persistent sessions; each takes the next node when its own goes. */
final class RoamingPair implements AutoCloseable {
    private static final int PAUSE_MILLIS = 5;
    private static final long LAST_MILLIS = 10_000;

    private final Fleet fleet;
    private final List<Integer> ports;
    private final String name;
    private final CompletableFuture<Void> publishing;
    private final Set<String> got = ConcurrentHashMap.newKeySet();
    private final AtomicLong repeated = new AtomicLong();
    private volatile long acknowledged;
    private volatile long longestNanos;
    private volatile boolean publishes = true;

    /** Of the publisher: when the message that is not acknowledged was sent first, or 0. */
    private long sentNanos;

    /** Begins at two places of a list of ports. The receiver runs until the fleet closes. */
    RoamingPair(Fleet fleet, List<Integer> ports, int from, int to) throws IOException {
        this.fleet = fleet;
        this.ports = ports;
        this.name = "roam-" + from + "-" + to;
        fleet.await(() -> fleet.withSocket(
                ports.get(to),
                client -> connect(client, "-to").thenCompose(connected -> client.subscribe(name + "/#"))));
        fleet.execute(() -> roam(to, () -> true, this::receive));
        publishing = fleet.start(() -> roam(
                from,
                this::hasMessage,
                client -> connect(client, "-from")
                        .thenCompose(connected -> Requests.repeat(i -> hasMessage(), i -> publish(client)))));
    }

    private <T> CompletableFuture<T> roam(
            int first, BooleanSupplier condition, Function<Device, CompletableFuture<T>> session) {
        return fleet.retry(
                PAUSE_MILLIS,
                condition,
                attempt -> fleet.withSocket(ports.get((int) ((first + attempt) % ports.size())), session));
    }

    private CompletableFuture<Device> connect(Device client, String suffix) {
        return client.connect(Packets.connectPersistent(name + suffix));
    }

    private boolean hasMessage() {
        return publishes || sentNanos != 0;
    }

    private CompletableFuture<Void> publish(Device client) {
        sentNanos = sentNanos == 0 ? System.nanoTime() : sentNanos;
        return client.publish(name + "/" + acknowledged).thenCompose(published -> {
            longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
            sentNanos = 0;
            acknowledged = acknowledged + 1;
            return fleet.delay(PAUSE_MILLIS);
        });
    }

    private CompletableFuture<Device> receive(Device client) {
        CompletableFuture<Device> messages = client.receive(Long.MAX_VALUE, (topic, payload) -> {
            if (!got.add(topic)) {
                repeated.incrementAndGet();
            }
        });
        return connect(client, "-to").thenCompose(connected -> messages);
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
        while ((!publishing.isDone() || lost() > 0) && System.currentTimeMillis() < end) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
    }
}
