package org.rmqtt.support.login;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A token bucket for each of the most recently used keys. Times are those of a monotonic clock, in nanoseconds. Thread-safe. */
public final class RateLimit {
    private static final int MAX_KEYS = 10_000;

    private final int burst;
    private final long intervalNanos;

    /** When each bucket will be full again. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    /** A bucket holds {@code burst} tokens, and regains one per interval. */
    public RateLimit(int burst, Duration interval) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
    }

    /** Takes a token if there is one. */
    public synchronized boolean tryAcquire(String key, long now) {
        if (remaining(key, now) <= 0) {
            return false;
        }
        charge(key, now);
        return true;
    }

    synchronized long remaining(String key, long now) {
        return (burst * intervalNanos - usedNanos(key, now)) / intervalNanos;
    }

    /** Takes a token, even from an empty bucket. */
    synchronized void charge(String key, long now) {
        fullAt.put(key, now + usedNanos(key, now) + intervalNanos);
        if (fullAt.size() > MAX_KEYS) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
    }

    private long usedNanos(String key, long now) {
        return Math.max(0, fullAt.getOrDefault(key, now) - now);
    }
}
