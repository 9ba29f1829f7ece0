package org.rmqtt.bridge.mqtt;

import java.util.concurrent.TimeUnit;

/** Paces the messages of one connection to {@code max_publishes_per_second}. Not thread-safe. */
final class SendRate {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** A little more than the thread of the bridge sleeps. */
    private static final long BURST_NANOS = SECOND / 4;

    private final long intervalNanos;
    private long nextNanos;

    /** A maximum of 0 means no limit. */
    SendRate(int maxPerSecond, long now) {
        intervalNanos = maxPerSecond == 0 ? 0 : SECOND / maxPerSecond;
        nextNanos = now;
    }

    boolean admits(long now) {
        return now - nextNanos >= 0;
    }

    void sent(long now) {
        nextNanos = now - Math.min(BURST_NANOS, now - nextNanos) + intervalNanos;
    }
}
