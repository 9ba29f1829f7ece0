package org.rmqtt.core.peer;

import java.util.concurrent.TimeUnit;

/**
 * The congestion window of a lane: as much may be in flight as the receiver has recently accepted. That bounds the delay in the lane,
 * whatever an item costs there. Like TCP's slow start, it doubles with each round trip. Confined to the lane's loop.
 */
final class LaneWindow {
    static final int MIN_ITEMS = 32;

    /** The target delay. It is as long as a receiver may take to park an item. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MIN_BYTES = 2 * 1024 * 1024;

    private long startNanos;
    private long items;
    private long bytes;
    private long previousItems;
    private long previousBytes;

    LaneWindow(long nowNanos) {
        startNanos = nowNanos;
    }

    /** Forgets what is no longer recent. */
    void advance(long nowNanos) {
        long elapsed = nowNanos - startNanos;
        if (elapsed >= INTERVAL_NANOS) {
            double weight = (double) INTERVAL_NANOS / (double) elapsed;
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
        return itemsInFlight >= MIN_ITEMS + Math.max(items, previousItems)
                || bytesInFlight >= MIN_BYTES + Math.max(bytes, previousBytes);
    }
}
