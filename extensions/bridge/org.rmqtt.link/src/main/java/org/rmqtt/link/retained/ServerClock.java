package org.rmqtt.link.retained;

import java.util.concurrent.TimeUnit;

/**
 * How far the accepting side's clock is ahead of the dialing side's. It is 0 while the measurements allow that, so synchronized clocks are
 * compared as they are. It follows a step of this side's clock at once, and one of the other's at the next measurement. Thread-safe.
 */
public final class ServerClock {
    /** For rounding, and for the drift between two measurements. */
    private static final long MIN_ERROR_MILLIS = 20;

    /** The server's time at a time of the monotonic clock, and how wrong that can be. */
    private long serverMillis;

    private long atNanos;
    private long errorMillis = Long.MAX_VALUE;
    private long offset;

    /** The server had a time between two of the monotonic clock. */
    public synchronized void measured(long sentNanos, long millis, long receivedNanos) {
        long midNanos = sentNanos + (receivedNanos - sentNanos) / 2;
        long error = MIN_ERROR_MILLIS + TimeUnit.NANOSECONDS.toMillis(receivedNanos - midNanos);
        if (error <= errorMillis || Math.abs(millis - serverMillisAt(midNanos)) > error + errorMillis) {
            serverMillis = millis;
            atNanos = midNanos;
            errorMillis = error;
        }
    }

    private long serverMillisAt(long nanos) {
        return serverMillis + TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
    }

    /** What to add to a time of this side, given the present one of both its clocks. */
    public synchronized long offsetMillis(long nowMillis, long nowNanos) {
        long estimate = serverMillisAt(nowNanos) - nowMillis;
        if (Math.abs(estimate) <= errorMillis) {
            offset = 0;
        } else if (Math.abs(estimate - offset) > errorMillis) {
            offset = estimate;
        }
        return offset;
    }
}
