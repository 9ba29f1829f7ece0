package org.rmqtt.core.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap for the held packets of all connections. It is separate from the message budget, because held packets must not use up the
 * memory that they wait for. Thread-safe.
 */
final class HeldPacketBudget {
    /** Usage counts in whole units. So every connection can hold a few small packets, and most packets touch no shared counter. */
    static final int UNIT_BYTES = 2048;

    private static final int HEAP_DIVISOR = 32;
    private static final int OVERDRAFT_FACTOR = 4;

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    HeldPacketBudget(long maxHeapBytes) {
        this.limit = maxHeapBytes / HEAP_DIVISOR;
    }

    /** The usage of one connection has changed. */
    void update(long before, long after) {
        long units = after / UNIT_BYTES - before / UNIT_BYTES;
        if (units != 0) {
            used.addAndGet(units * UNIT_BYTES);
        }
    }

    /** A connection may hold as many bytes as then remain free. */
    boolean admits(long held, long more) {
        return held + more < UNIT_BYTES || held + more <= limit - used.get() - more;
    }

    /** Each connection may exceed its share by a packet that it has read already. This bounds the sum of those. */
    boolean isOverdrawn(long held) {
        return held >= UNIT_BYTES && used.get() - held > OVERDRAFT_FACTOR * limit;
    }
}
