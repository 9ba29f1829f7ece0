package org.rmqtt.core.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.core.env.Environment;

/** Limits the bytes per second that the backfills of one node move while no client waits for them. Thread-safe. */
public final class BackfillRate {
    private static final int BYTES_PER_SECOND = 32 * 1024 * 1024;

    private final Environment env;
    private final AtomicLong nextNanos;

    /** Nothing has been moved yet. */
    public BackfillRate(Environment env) {
        this.env = env;
        this.nextNanos = new AtomicLong(env.nanoTime());
    }

    /** How long the next transfer has to wait; not positive if it may begin. */
    long delayNanos() {
        return nextNanos.get() - env.nanoTime();
    }

    void moved(long bytes) {
        long now = env.nanoTime();
        long cost = TimeUnit.SECONDS.toNanos(bytes) / env.batchLimit(BYTES_PER_SECOND);
        // urgent transfers exceed the rate, and that must not hold up the others for long afterwards
        long latest = now + TimeUnit.SECONDS.toNanos(1);
        nextNanos.updateAndGet(next -> {
            long wanted = (next - now > 0 ? next : now) + cost;
            return wanted - latest > 0 ? latest : wanted;
        });
    }
}
