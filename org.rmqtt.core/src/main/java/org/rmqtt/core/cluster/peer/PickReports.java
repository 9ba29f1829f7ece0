package org.rmqtt.core.cluster.peer;

import java.util.HashMap;
import java.util.Map;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.SettledProto;

/**
 * What the members of shared groups on one loop are done with, to be told to the nodes that keep it: many at once. Confined
 * to the loop.
 */
final class PickReports {
    private final LaneSet lanes;
    private final Map<Long, SettledProto.Builder> waiting = new HashMap<>();

    PickReports(LaneSet lanes) {
        this.lanes = lanes;
    }

    /** Adds a message; whether it is the first one that waits. */
    boolean add(Share share) {
        boolean first = waiting.isEmpty();
        waiting.computeIfAbsent(
                        PeerHub.laneKey(share.keeper(), share.lane()),
                        key -> SettledProto.newBuilder().setLane(share.lane()))
                .addKept(share.kept());
        return first;
    }

    /** Tells all that waits. */
    void flush() {
        waiting.forEach((key, settled) -> lanes.send(
                key >> PeerHub.LANE_BITS,
                ItemProto.newBuilder().setSettled(settled).build()));
        waiting.clear();
    }
}
