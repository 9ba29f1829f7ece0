package org.rmqtt.core.cluster.peer;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The congestion window of a lane: as much may be in flight as the receiver has recently accepted, plus what the distance to it holds. That
 * bounds the queueing delay in the lane, whatever an item costs there. Confined to the lane's loop.
 */
final class LaneWindow {
    static final int MIN_ITEMS = 32;

    /** The target delay. It is as long as a receiver may take to park an item. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MIN_BYTES = 2 * 1024 * 1024;

    /** Items that are travelling delay no others. Each millisecond of the round trip adds so many. */
    private static final int ITEMS_PER_MILLI = 16;

    private static final int ROUND_TRIP_SAMPLES = 3;

    /** The last round trips of items that had none ahead of them. */
    private final long[] roundTrips = new long[ROUND_TRIP_SAMPLES];

    private int nextSample;

    /** The shortest of those; 0 before the first. */
    private long roundTripNanos;

    private long startNanos;
    private long items;
    private long bytes;
    private long previousItems;
    private long previousBytes;

    LaneWindow(long nowNanos) {
        startNanos = nowNanos;
        Arrays.fill(roundTrips, Long.MAX_VALUE);
    }

    /** An item has been acknowledged. Unless it was alone in the lane, its round trip is only an upper bound of the distance. */
    void onRoundTrip(long nanos, boolean wasAlone) {
        if (wasAlone || nanos < roundTripNanos) {
            roundTrips[nextSample] = nanos;
            nextSample = (nextSample + 1) % ROUND_TRIP_SAMPLES;
            roundTripNanos = nanos;
            for (long sample : roundTrips) {
                roundTripNanos = Math.min(roundTripNanos, sample);
            }
        }
    }

    /** Forgets what is no longer recent. */
    void advance(long nowNanos) {
        long elapsed = nowNanos - startNanos;
        long interval = INTERVAL_NANOS + roundTripNanos;
        if (elapsed >= interval) {
            double weight = (double) interval / (double) elapsed;
            previousItems = (long) (weight * (double) items);
            previousBytes = (long) (weight * (double) bytes);
            items = 0;
            bytes = 0;
            startNanos = nowNanos;
        }
    }

    void onAccepted(int size) {
        items++;
        bytes += size;
    }

    boolean isExceededBy(int itemsInFlight, long bytesInFlight) {
        long travelling = ITEMS_PER_MILLI * TimeUnit.NANOSECONDS.toMillis(roundTripNanos);
        return itemsInFlight >= MIN_ITEMS + travelling + Math.max(items, previousItems)
                || bytesInFlight >= MIN_BYTES + Math.max(bytes, previousBytes);
    }
}
