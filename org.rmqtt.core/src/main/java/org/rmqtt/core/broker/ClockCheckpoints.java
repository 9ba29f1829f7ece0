package org.rmqtt.core.broker;

import java.time.Duration;
import java.util.function.Consumer;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.env.ClusterClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Persists the broker's time when its offset changes, and every ten seconds for a machine that boots with an earlier clock. Thread-safe. */
final class ClockCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(ClockCheckpoints.class);
    private static final long INTERVAL_MILLIS = 10_000;

    private final ClusterClock clock;

    // guarded by this
    private Consumer<ClockCheckpoint> store = checkpoint -> {};
    private ClockCheckpoint last;

    ClockCheckpoints(ClusterClock clock) {
        this.clock = clock;
        this.last = new ClockCheckpoint(0, 0);
    }

    synchronized void use(Consumer<ClockCheckpoint> newStore) {
        store = newStore;
        persist();
    }

    /** Once a second. */
    synchronized void tick() {
        ClockCheckpoint now = clock.checkpoint();
        if (now.offsetMillis() != last.offsetMillis()
                || Math.abs(now.systemMillis() - last.systemMillis()) >= INTERVAL_MILLIS) {
            persist();
        }
    }

    synchronized void persist() {
        ClockCheckpoint now = clock.checkpoint();
        if (now.offsetMillis() != last.offsetMillis()) {
            LOG.info(
                    "Clock offset changed from {} to {} (broker time minus system clock)",
                    Duration.ofMillis(last.offsetMillis()),
                    Duration.ofMillis(now.offsetMillis()));
        }
        last = now;
        store.accept(now);
    }
}
