package org.rmqtt.bridge;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks for how long a server has reported destinations as missing. One that is being created is waited for. One that a publisher
 * made up must not hold up the others for ever. Thread-safe.
 */
public final class MissingDestinations {
    private static final int MAX_NAMES = 4096;

    /** A report counts for this many grace periods. */
    private static final int MEMORY = 10;

    private record Misses(long firstNanos, long lastNanos) {}

    private final long graceNanos;
    private final LongSupplier clock;

    /** The least recently used first. */
    private final Map<String, Misses> misses = new LinkedHashMap<>(16, 0.75f, true);

    /** The grace period is twice the timeout of a bridge. */
    public MissingDestinations(Duration timeout) {
        this(timeout, System::nanoTime);
    }

    MissingDestinations(Duration timeout, LongSupplier clock) {
        this.graceNanos = 2 * timeout.toNanos();
        this.clock = clock;
    }

    /** Records that the server has reported a destination as missing. */
    public synchronized void missed(String name) {
        long now = clock.getAsLong();
        Misses known = misses.get(name);
        boolean isNew = known == null || now - known.lastNanos > MEMORY * graceNanos;
        misses.put(name, new Misses(isNew ? now : known.firstNanos, now));
        if (misses.size() > MAX_NAMES) {
            misses.remove(misses.keySet().iterator().next());
        }
    }

    /** Records that a destination exists. */
    public synchronized void found(String name) {
        misses.remove(name);
    }

    /** Whether the reports about a destination span the grace period. */
    public synchronized boolean isOverdue(String name) {
        Misses known = misses.get(name);
        return known != null && known.lastNanos - known.firstNanos >= graceNanos;
    }
}
