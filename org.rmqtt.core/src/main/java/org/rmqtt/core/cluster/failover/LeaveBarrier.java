package org.rmqtt.core.cluster.failover;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.rmqtt.wire.BarrierProto;

/** Knows when nothing more is on its way to this node, which is leaving the cluster. Thread-safe. */
public final class LeaveBarrier {
    /** The lanes that have sent their barrier, for each node that has more lanes. */
    private final Map<Long, BitSet> awaited = new HashMap<>();

    private long leftAt = Long.MAX_VALUE;

    /** Waits for a barrier on each lane of these nodes. */
    public LeaveBarrier(Collection<Long> others) {
        others.forEach(node -> awaited.put(node, new BitSet()));
    }

    /** This node has left at a log index. */
    public synchronized void left(long index) {
        leftAt = index;
    }

    /** A lane of another node has nothing more from before the barrier's index. */
    public synchronized void onBarrier(long node, int lane, BarrierProto barrier) {
        BitSet lanes = awaited.get(node);
        if (lanes != null && barrier.getEpoch() >= leftAt) {
            lanes.set(lane);
            if (lanes.cardinality() >= barrier.getLanes()) {
                awaited.remove(node);
            }
        }
    }

    /** A node has gone: its lanes are not waited for. */
    public synchronized void gone(long node) {
        awaited.remove(node);
    }

    /** Whether every lane has sent its barrier. */
    public synchronized boolean isDone() {
        return awaited.isEmpty();
    }
}
