package org.rmqtt.core.cluster;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.HeartbeatProto;

/** Which members have retained or delayed messages that the others lack. The shared state knows that only of sessions. Thread-safe. */
final class UnreplicatedData {
    private final long nodeId;
    private final MemberState state;
    private final PeerHub hub;
    private final RetainedSync retained;
    private final DelayedMessages delayed;

    /** The last heartbeat of each other member. */
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();

    private record Report(NodeRef from, boolean hasAny) {}

    UnreplicatedData(long nodeId, MemberState state, PeerHub hub, RetainedSync retained, DelayedMessages delayed) {
        this.nodeId = nodeId;
        this.state = state;
        this.hub = hub;
        this.retained = retained;
        this.delayed = delayed;
    }

    boolean isHere() {
        return !retained.isReplicated() || delayed.unreplicated() > 0;
    }

    void describe(HeartbeatProto.Builder heartbeat) {
        heartbeat.setUnreplicated(isHere());
    }

    void onHeartbeat(long node, HeartbeatProto heartbeat) {
        NodeRef peer = hub.peer(node);
        if (peer != null) {
            reports.put(node, new Report(peer, heartbeat.getUnreplicated()));
        }
    }

    /** How many members have such data. That includes one which has stopped with it, and one which has not reported since it joined. */
    long nodes() {
        Set<Long> members = state.members();
        if (!members.isEmpty()) {
            reports.keySet().retainAll(members);
        }
        return members.stream().filter(this::hasAny).count();
    }

    private boolean hasAny(long node) {
        if (node == nodeId) {
            return isHere();
        }
        Report last = reports.get(node);
        NodeRef peer = hub.peer(node);
        return last == null ? peer != null : last.hasAny() || (peer != null && !peer.equals(last.from()));
    }
}
