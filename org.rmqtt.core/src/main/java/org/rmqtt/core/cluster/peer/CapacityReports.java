package org.rmqtt.core.cluster.peer;

import java.util.LinkedHashMap;
import java.util.Map;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.Resource;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.CapacityProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.MemberRoomProto;
import org.rmqtt.wire.SettledProto;

/** Sends the capacity of one loop's resources to all other nodes, once per turn. Confined to the loop. */
final class CapacityReports {
    private final LaneSet lanes;
    private final PeerHub hub;
    private final Map<Resource, Capacity> changes = new LinkedHashMap<>();

    CapacityReports(LaneSet lanes, PeerHub hub) {
        this.lanes = lanes;
        this.hub = hub;
    }

    void add(Resource resource, Capacity capacity) {
        if (changes.isEmpty()) {
            lanes.loop().execute(this::flush);
        }
        changes.put(resource, capacity);
    }

    private void flush() {
        SettledProto.Builder report = SettledProto.newBuilder();
        changes.forEach((resource, capacity) -> {
            switch (resource) {
                case Resource.GroupMember member ->
                    report.addRooms(MemberRoomProto.newBuilder()
                            .setClientId(member.clientId())
                            .setFilter(member.filter())
                            .setFull(capacity != Capacity.AVAILABLE));
                case Resource.Storage _ -> report.setStorage(encode(capacity));
            }
        });
        changes.clear();
        ItemProto item = ItemProto.newBuilder().setSettled(report).build();
        boolean isUrgent = report.getStorage() != CapacityProto.CAPACITY_UNREPORTED;
        for (NodeRef peer : hub.peers()) {
            // a report may be skipped: it expires, and it is renewed
            if (!lanes.isFull(peer.id()) || (isUrgent && hub.hears(peer.id()))) {
                lanes.send(peer.id(), item);
            }
        }
    }

    private static CapacityProto encode(Capacity capacity) {
        return switch (capacity) {
            case AVAILABLE -> CapacityProto.CAPACITY_AVAILABLE;
            case SATURATED -> CapacityProto.CAPACITY_SATURATED;
            case FULL -> CapacityProto.CAPACITY_FULL;
            case FAILED -> CapacityProto.CAPACITY_FAILED;
        };
    }

    /** Applies the report of another node. */
    static void receive(PeerHub hub, long node, SettledProto report) {
        for (MemberRoomProto room : report.getRoomsList()) {
            SharedGroup.Member member = hub.member(room.getClientId(), room.getFilter());
            if (member != null && member.nodeId() == node) {
                member.reported().set(room.getFull() ? Capacity.SATURATED : Capacity.AVAILABLE, hub.env());
            }
        }
        for (Capacity capacity : Capacity.values()) {
            if (encode(capacity) == report.getStorage()) {
                hub.items().onStorageReport(node, capacity);
            }
        }
    }
}
