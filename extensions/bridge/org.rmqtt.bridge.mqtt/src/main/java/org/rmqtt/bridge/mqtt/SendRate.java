package org.rmqtt.bridge.mqtt;

import java.util.concurrent.TimeUnit;

/**
 * Paces the messages of one connection. When the server throttles, it pauses for a second, resumes at 70 % of the best second since the previous pause,
 * and doubles that rate every 20 s. Not thread-safe.
 */
final class SendRate {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DOUBLING_NANOS = 20 * SECOND;
    private static final double BACKOFF = 0.7;

    /** A little more than the thread of the bridge sleeps. */
    private static final long BURST_NANOS = SECOND / 4;

    private final double maxRate;
    private double resumeRate = Double.POSITIVE_INFINITY;
    private long resumeNanos;
    private long nextNanos;
    private long secondNanos;
    private int acceptedInSecond;
    private int bestSecond;

    /** A maximum of 0 means no limit. */
    SendRate(int maxPerSecond, long now) {
        maxRate = maxPerSecond == 0 ? Double.POSITIVE_INFINITY : maxPerSecond;
        resumeNanos = now;
        nextNanos = now;
        secondNanos = now - SECOND;
    }

    boolean admits(long now) {
        return now - nextNanos >= 0;
    }

    void sent(long now) {
        double rate = Double.isInfinite(resumeRate)
                ? maxRate
                : Math.min(maxRate, resumeRate * Math.pow(2, (double) (now - resumeNanos) / DOUBLING_NANOS));
        nextNanos = now - Math.min(BURST_NANOS, now - nextNanos) + (long) (SECOND / rate);
    }

    void accepted(long now) {
        if (now - secondNanos >= SECOND) {
            secondNanos = now;
            acceptedInSecond = 0;
        }
        bestSecond = Math.max(bestSecond, ++acceptedInSecond);
    }

    /** Returns false if the server has accepted nothing since the previous pause, which is an outage and no rate limit. */
    boolean backOff(long now) {
        if (bestSecond == 0) {
            return false;
        }
        resumeRate = BACKOFF * bestSecond;
        resumeNanos = now + SECOND;
        nextNanos = resumeNanos;
        bestSecond = 0;
        secondNanos = now - SECOND;
        return true;
    }
}
