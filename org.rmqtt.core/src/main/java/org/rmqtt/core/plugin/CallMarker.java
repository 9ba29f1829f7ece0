package org.rmqtt.core.plugin;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Shows the watchdog which hook call an event loop is in. A call is a sequence number and the id of a bundle in one {@code long}, so
 * that marking it reads no clock and needs no memory fence. Only the loop writes.
 */
final class CallMarker {
    /** The loop is not in a hook. */
    static final long NONE = 0;

    private static final int ID_BITS = 16;

    /** The rest of the array keeps the markers of two loops out of one cache line. */
    private static final int CURRENT = 8;

    private static final int SEQUENCE = CURRENT + 1;

    private final AtomicLongArray cells = new AtomicLongArray(SEQUENCE + CURRENT + 1);
    private final Thread thread = Thread.currentThread();

    /** Returns the call that this one is nested in, for {@link #leave}. */
    long enter(int bundleId) {
        long outer = cells.getPlain(CURRENT);
        long sequence = cells.getPlain(SEQUENCE) + 1;
        cells.setPlain(SEQUENCE, sequence);
        cells.setOpaque(CURRENT, sequence << ID_BITS | bundleId);
        return outer;
    }

    void leave(long outer) {
        cells.setOpaque(CURRENT, outer);
    }

    long current() {
        return cells.getOpaque(CURRENT);
    }

    Thread thread() {
        return thread;
    }

    static int bundleId(long call) {
        return (int) call & ((1 << ID_BITS) - 1);
    }
}
