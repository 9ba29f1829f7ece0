package org.rmqtt.bridge.mqtt;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes in flight to what the server has confirmed in the last round trip plus 300 ms. A backlog on a slow line then waits in
 * the queue and not in socket buffers, where it would delay a SUBSCRIBE. Offsets are those of {@link Output}. Not thread-safe.
 */
final class ByteWindow {

    /** More than {@link Output} sends without asking for a confirmation. */
    private static final long MIN_BYTES = 40 << 10;

    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Sample(long nanos, long confirmedOffset) {}

    private final long horizonNanos;
    private final Deque<Sample> samples = new ArrayDeque<>();

    ByteWindow(long roundTripNanos) {
        horizonNanos = Math.min(roundTripNanos, MAX_ROUND_TRIP_NANOS) + DELAY_NANOS;
    }

    boolean admits(long sentOffset, long confirmedOffset, long now) {
        while (!samples.isEmpty() && now - samples.getFirst().nanos > horizonNanos) {
            samples.removeFirst();
        }
        if (samples.isEmpty() || now - samples.getLast().nanos >= SAMPLE_NANOS) {
            samples.add(new Sample(now, confirmedOffset));
        }
        return sentOffset - confirmedOffset < Math.max(MIN_BYTES, confirmedOffset - samples.getFirst().confirmedOffset);
    }
}
