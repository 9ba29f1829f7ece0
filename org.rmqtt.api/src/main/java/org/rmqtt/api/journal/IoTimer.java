package org.rmqtt.api.journal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Times the I/O of one thread for a {@link TimedStore}. Any thread may read it. */
public final class IoTimer {
    private static final long IDLE = Long.MIN_VALUE;

    /** A disk that writes so many bytes per second is busy, and not stalled. */
    private static final long MIN_BYTES_PER_SECOND = 128 * 1024;

    private final LongSupplier nanoTime;
    private volatile long startNanos = IDLE;
    private volatile long allowedSeconds;
    private volatile long lastMillis;

    /** An idle timer. */
    public IoTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** An operation begins. */
    public void start() {
        startNanos = nanoTime.getAsLong();
        allowedSeconds = 0;
    }

    /** The current operation syncs so many bytes. It may take one second longer for each 128 KB. */
    public void syncs(long bytes) {
        allowedSeconds = bytes / MIN_BYTES_PER_SECOND;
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
        // read in the opposite order of start(), so that an old operation never loses its allowance
        long seconds = allowedSeconds;
        long start = startNanos;
        long millis = start == IDLE ? 0 : TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - start);
        // within its allowance, a large write reports its time per 128 KB
        return Math.max(millis / (seconds + 1), millis - TimeUnit.SECONDS.toMillis(seconds));
    }
}
