package org.rmqtt.support.login;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** A token bucket of failures for each of the most recently used keys, and the attempts in flight. Not thread-safe. */
final class FailureBudget {
    private static final int MAX_KEYS = 10_000;

    private final int burst;
    private final long intervalNanos;

    /** When each bucket will be full again. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<String, Integer> inFlight = new HashMap<>();

    FailureBudget(int burst, Duration interval) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
    }

    private long usedNanos(String key, long now) {
        return Math.max(0, fullAt.getOrDefault(key, now) - now);
    }

    private long remaining(String key, long now) {
        return (burst * intervalNanos - usedNanos(key, now)) / intervalNanos;
    }

    boolean isSpent(String key, long now) {
        return remaining(key, now) <= 0;
    }

    /** Whether the budget covers one more attempt, even if all that are in flight fail. */
    boolean hasRoom(String key, long now) {
        return remaining(key, now) > inFlight.getOrDefault(key, 0);
    }

    void begin(String key) {
        inFlight.merge(key, 1, Integer::sum);
    }

    void end(String key, boolean hasFailed, long now) {
        inFlight.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
        if (hasFailed) {
            fullAt.put(key, now + usedNanos(key, now) + intervalNanos);
            if (fullAt.size() > MAX_KEYS) {
                fullAt.remove(fullAt.keySet().iterator().next());
            }
        }
    }
}
