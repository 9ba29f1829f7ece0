package org.rmqtt.http.api.login;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** A token bucket for each of the most recently used keys. Thread-safe. */
final class RateLimit {
    private static final int MAX_KEYS = 10_000;

    private final int burst;
    private final long intervalNanos;
    private final LongSupplier nanoClock;
    /** When each bucket will be full again. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    RateLimit(int burst, Duration interval, LongSupplier nanoClock) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
        this.nanoClock = nanoClock;
    }

    synchronized boolean tryAcquire(String key) {
        long now = nanoClock.getAsLong();
        long used = Math.max(0, fullAt.getOrDefault(key, now) - now) + intervalNanos;
        if (used > burst * intervalNanos) {
            return false;
        }
        fullAt.put(key, now + used);
        if (fullAt.size() > MAX_KEYS) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return true;
    }
}
