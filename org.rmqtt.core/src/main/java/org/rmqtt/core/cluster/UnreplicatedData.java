package org.rmqtt.core.cluster;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.HeartbeatProto;

/** Which members have retained or delayed messages that the others lack. The shared state knows that only of sessions. Thread-safe. */
final class UnreplicatedData {
    private final Cluster cluster;

    /** The last heartbeat of each other member. */
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();

    private record Report(NodeRef from, boolean hasAny) {}

    UnreplicatedData(Cluster cluster) {
        this.cluster = cluster;
    }

    boolean isHere() {
        return !cluster.retainedSync.isReplicated() || cluster.parts.delayed().unreplicated() > 0;
    }

    void onHeartbeat(long node, HeartbeatProto heartbeat) {
        NodeRef peer = cluster.hub.peer(node);
        if (peer != null) {
            reports.put(node, new Report(peer, heartbeat.getUnreplicated()));
        }
    }

    /** How many members have such data. That includes one which has stopped with it, and one which has not reported since it joined. */
    long nodes() {
        Set<Long> members = cluster.members();
        if (!members.isEmpty()) {
            reports.keySet().retainAll(members);
        }
        return members.stream().filter(this::hasAny).count();
    }

    private boolean hasAny(long node) {
        if (node == cluster.parts.nodeId()) {
            return isHere();
        }
        Report last = reports.get(node);
        NodeRef peer = cluster.hub.peer(node);
        return last == null ? peer != null : last.hasAny() || (peer != null && !peer.equals(last.from()));
    }
}
