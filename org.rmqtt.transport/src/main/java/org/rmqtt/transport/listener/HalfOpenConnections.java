package org.rmqtt.transport.listener;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;

/**
 * Bounds the connections of a listener that have no CONNACK yet. Beyond the bound, the address that has most of them loses its oldest,
 * so silent sockets do not keep out a new client, even from the same address. Thread-safe.
 */
final class HalfOpenConnections {
    /** A connection may hold 64 KB of TLS state and partial packets. */
    static final int DEFAULT_LIMIT =
            (int) Math.max(2048, Math.min(65_536, Runtime.getRuntime().maxMemory() >> 16));

    static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Ranking a connection by its address is expensive, and most get their CONNACK before this many others have arrived. */
    private static final int MAX_UNRANKED = 512;

    private final int limit;
    private final FairQueue<Entry> queue;

    /** The connections that are newer than those in the queue, the oldest first. */
    private final Set<Entry> unranked = new LinkedHashSet<>();

    private final ThrottleReporter throttled;
    private long sequence;

    HalfOpenConnections(int limit, ThrottleReporter throttled) {
        this.limit = limit;
        this.throttled = throttled;
        this.queue = new FairQueue<>(limit, Long.MAX_VALUE, Entry::evict);
    }

    /** {@code onEvicted} runs under this object's lock, and only hands work to a loop. */
    synchronized Entry add(InetAddress address, long nowNanos, Runnable onEvicted) {
        Entry entry = new Entry(address, nowNanos, onEvicted);
        unranked.add(entry);
        int remaining = size() > limit ? 0 : MAX_UNRANKED;
        while (unranked.size() > remaining) {
            unranked.iterator().next().rank();
        }
        return entry;
    }

    synchronized int size() {
        return queue.size() + unranked.size();
    }

    /** Evicts the oldest connection if its handshake has stalled, and returns whether it did. */
    synchronized boolean evictStalled(long nowNanos) {
        Entry oldest = queue.isEmpty() ? unranked.stream().findFirst().orElse(null) : queue.oldest();
        if (oldest == null || nowNanos - oldest.sinceNanos < STALLED_NANOS) {
            return false;
        }
        oldest.remove();
        oldest.evict();
        return true;
    }

    /** One connection. */
    final class Entry {
        private final InetAddress address;
        private final long sinceNanos;
        private final Runnable onEvicted;
        private Optional<FairQueue.Ticket> ticket = Optional.empty();

        private Entry(InetAddress address, long sinceNanos, Runnable onEvicted) {
            this.address = address;
            this.sinceNanos = sinceNanos;
            this.onEvicted = onEvicted;
        }

        private void rank() {
            unranked.remove(this);
            ticket = Optional.of(queue.offer(List.of(Network.ofHost(address), sequence++), this, 0));
        }

        void remove() {
            synchronized (HalfOpenConnections.this) {
                unranked.remove(this);
                ticket.ifPresent(FairQueue.Ticket::cancel);
            }
        }

        private void evict() {
            throttled.report(null, null, address, ThrottleReason.HANDSHAKES);
            onEvicted.run();
        }
    }
}
