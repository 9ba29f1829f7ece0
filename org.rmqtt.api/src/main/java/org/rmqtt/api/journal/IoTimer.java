package org.rmqtt.api.journal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Times the I/O of one thread for a {@link TimedStore}. Any thread may read it. */
public final class IoTimer {
    private static final long IDLE = Long.MIN_VALUE;

    private final LongSupplier nanoTime;
    private volatile long startNanos = IDLE;
    private volatile long lastMillis;

    /** An idle timer. */
    public IoTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** An operation begins. */
    public void start() {
        startNanos = nanoTime.getAsLong();
    }

    /** It has ended. Only the duration of a write counts from now on. */
    public void stop(boolean hasWritten) {
        if (hasWritten) {
            lastMillis = ageMillis();
        }
        startNanos = IDLE;
    }

    /** See {@link TimedStore#latencyMillis}. */
    public long latencyMillis() {
        return Math.max(ageMillis(), lastMillis);
    }

    private long ageMillis() {
        long start = startNanos;
        return start == IDLE ? 0 : TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - start);
    }
}
