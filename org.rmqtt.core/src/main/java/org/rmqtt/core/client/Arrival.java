package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;

/**
 * The earliest moment at which a packet may have reached this node.
 *
 * @param nanos the monotonic time
 * @param appliedIndex the log index that the node had applied then
 */
record Arrival(long nanos, long appliedIndex) {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Whether the client may have given up by now, and continued on another connection. */
    boolean isStale(long nowNanos) {
        return nowNanos - nanos > FRESH_NANOS;
    }
}
