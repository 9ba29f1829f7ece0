package org.rmqtt.support.login;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A token bucket of failures for each of the most recently used keys, and the attempts in flight. Not thread-safe. */
final class FailureBudget {
    private final RateLimit failures;
    private final Map<String, Integer> inFlight = new HashMap<>();

    FailureBudget(int burst, Duration interval) {
        failures = new RateLimit(burst, interval);
    }

    boolean isSpent(String key, long now) {
        return failures.remaining(key, now) <= 0;
    }

    /** Whether the budget covers one more attempt, even if all that are in flight fail. */
    boolean hasRoom(String key, long now) {
        return failures.remaining(key, now) > inFlight.getOrDefault(key, 0);
    }

    void begin(String key) {
        inFlight.merge(key, 1, Integer::sum);
    }

    void end(String key, boolean hasFailed, long now) {
        inFlight.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
        if (hasFailed) {
            failures.charge(key, now);
        }
    }
}
