package org.rmqtt.core.routing;

import java.util.concurrent.atomic.AtomicLong;

/** By how much the consumers on this node have exceeded the limit of one full queue, or of full storage. Thread-safe. */
public final class DrainReserve {
    /** The limit in messages. */
    public static final int MAX_MESSAGES = 10_000;

    /** The limit in bytes. */
    public static final int MAX_BYTES = 16 << 20;

    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    DrainReserve() {}

    /** Whether the reserve covers another message. The consumers of a persisted queue may borrow from it regardless. */
    public boolean hasRoom() {
        return messages.get() < MAX_MESSAGES && bytes.get() < MAX_BYTES;
    }

    /** How many bytes are borrowed. */
    public long usedBytes() {
        return bytes.get();
    }

    /** Whether anything is borrowed. */
    public boolean isUsed() {
        return messages.get() > 0 || bytes.get() > 0;
    }

    /** A message has been accepted above the limit. */
    public void borrow(long size) {
        messages.incrementAndGet();
        bytes.addAndGet(size);
    }

    /** A consumer has acknowledged a message. */
    public void repay(long size) {
        messages.updateAndGet(used -> Math.max(0, used - 1));
        bytes.updateAndGet(used -> Math.max(0, used - size));
    }

    /** There is room below the limit again. */
    public void clear() {
        messages.set(0);
        bytes.set(0);
    }
}
