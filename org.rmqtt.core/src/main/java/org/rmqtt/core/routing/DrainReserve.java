package org.rmqtt.core.routing;

import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.core.limits.capacity.FullMarker;

/** By how much one full queue, or full storage, exceeds its limit. A persisted queue reports that to all nodes; otherwise each node counts its own consumers. Thread-safe. */
public final class DrainReserve {
    /** The limit in messages. */
    public static final int MAX_MESSAGES = 10_000;

    /** The limit in bytes. */
    public static final int MAX_BYTES = 16 << 20;

    private final String clientId;
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int reportedExcess = FullMarker.NO_EXCESS;

    DrainReserve(String clientId) {
        this.clientId = clientId;
    }

    /** The session whose queue is full; empty for storage. */
    public String clientId() {
        return clientId;
    }

    void setReportedExcess(int excess) {
        reportedExcess = excess;
    }

    /** Whether it belongs to a queue that the journal bounds. */
    public boolean isPersisted() {
        return reportedExcess != FullMarker.NO_EXCESS;
    }

    /** By how many whole reserves the limit is exceeded. */
    public int excess() {
        int reported = reportedExcess;
        if (reported != FullMarker.NO_EXCESS) {
            return reported;
        }
        return messages.get() < MAX_MESSAGES && bytes.get() < MAX_BYTES ? 0 : 1;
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

    /** So many bytes are known to be above the limit, whether or not this process has lent them. */
    public void raiseTo(long excessBytes) {
        bytes.accumulateAndGet(Math.min(excessBytes, MAX_BYTES), Math::max);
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
