package org.rmqtt.core.cluster.flow;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.rmqtt.core.env.Environment;

/** A limit in bytes per second, which senders share in the order of their reservations. Thread-safe. */
public final class TransferRate {
    /** A sender may be this far ahead, so that the resolution of timers does not lower the rate. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Environment env;
    private final LongSupplier bytesPerSecond;
    private final AtomicLong reservedUntilNanos;

    /** The limit may change at any time. */
    public TransferRate(Environment env, LongSupplier bytesPerSecond) {
        this.env = env;
        this.bytesPerSecond = bytesPerSecond;
        this.reservedUntilNanos = new AtomicLong(env.nanoTime());
    }

    long bytesPerSecond() {
        return bytesPerSecond.getAsLong();
    }

    /** Accounts for bytes that have been sent, and returns the time at which their sender may continue. */
    public long reserve(long bytes) {
        long now = env.nanoTime();
        long cost = TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond();
        return reservedUntilNanos.updateAndGet(until -> (until - now > 0 ? until : now) + cost) - BURST_NANOS;
    }
}
