package org.rmqtt.core.cluster.handover;

import java.util.Collection;
import org.rmqtt.wire.BarrierProto;

/** Knows when nothing more is on its way to this node, which leaves the cluster. Thread-safe. */
public final class LeaveBarrier {
    private final Barriers barriers;
    private long leftAt = Long.MAX_VALUE;

    /** Waits for the last word of each lane of these nodes. */
    public LeaveBarrier(Collection<Long> others) {
        barriers = new Barriers(others, 0);
    }

    /** This node has left at an index. */
    public synchronized void left(long index) {
        leftAt = index;
    }

    /** A lane of another node has nothing more from before an index. */
    synchronized void barrier(long node, int lane, BarrierProto barrier) {
        if (barrier.getEpoch() >= leftAt) {
            barriers.of(node, lane, barrier.getLanes());
        }
    }

    /** A node has gone: its lanes are not waited for. */
    public synchronized void gone(long node) {
        barriers.gone(node);
    }

    /** Whether every lane has said its last word. */
    public synchronized boolean isDone() {
        return barriers.isDone();
    }
}
