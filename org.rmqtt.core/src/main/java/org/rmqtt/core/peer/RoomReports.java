package org.rmqtt.core.peer;

import java.util.LinkedHashMap;
import java.util.Map;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.MemberRoomProto;
import org.rmqtt.wire.SettledProto;

/** Tells the other nodes which members of shared groups on one loop are full, once per turn. Confined to the loop. */
final class RoomReports {
    private final LaneSet lanes;
    private final PeerHub hub;
    private final Map<SharedPick, Boolean> changes = new LinkedHashMap<>();

    RoomReports(LaneSet lanes, PeerHub hub) {
        this.lanes = lanes;
        this.hub = hub;
    }

    void add(SharedPick member, boolean isFull) {
        if (changes.isEmpty()) {
            lanes.loop().execute(this::flush);
        }
        changes.put(member, isFull);
    }

    private void flush() {
        SettledProto.Builder report = SettledProto.newBuilder();
        changes.forEach((member, isFull) -> report.addRooms(MemberRoomProto.newBuilder()
                .setClientId(member.clientId())
                .setFilter(member.filter())
                .setFull(isFull)));
        changes.clear();
        ItemProto item = ItemProto.newBuilder().setSettled(report).build();
        for (NodeRef peer : hub.peers()) {
            // a report may be skipped: it expires, and it is renewed
            if (!lanes.isFull(peer.id())) {
                lanes.send(peer.id(), item);
            }
        }
    }

    /** Applies the report of another node. */
    static void receive(PeerHub hub, long node, SettledProto report) {
        for (MemberRoomProto room : report.getRoomsList()) {
            SharedGroup.Member member = hub.member(room.getClientId(), room.getFilter());
            if (member != null && member.nodeId() == node) {
                member.setFull(room.getFull(), hub.env());
            }
        }
    }
}
