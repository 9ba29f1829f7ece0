package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.rmqtt.core.cluster.MembershipMarks.Mark;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.Operations;
import org.rmqtt.wire.HeartbeatProto;

/**
 * Keeps a node that is new in its cluster out of service until the state has the sessions of all founders. Any of them may have been a
 * standalone broker. A node sends heartbeats only after its import, so the barrier opens when each other member has sent one, or when a
 * member whose barrier is open has. Thread-safe.
 */
final class FoundingBarrier {
    private final long nodeId;
    private final MemberState state;
    private final StateReplica replica;

    /** For each node, the log index in its first heartbeat, which covers its import. */
    private final Map<Long, Long> imported = new ConcurrentHashMap<>();

    /** An index that covers all imports, as a member beyond the barrier has reported it. */
    private volatile long foundedIndex = Long.MAX_VALUE;

    /** Repeats the mark, because each QoS 1 or 2 message asks. */
    private volatile boolean isClosed;

    FoundingBarrier(long nodeId, MemberState state, StateReplica replica) {
        this.nodeId = nodeId;
        this.state = state;
        this.replica = replica;
    }

    /** The node is about to register. Afterwards the state no longer shows that it is new, so that is persisted first. */
    CompletionStage<Void> beforeJoin() {
        boolean isNew = replica.with(
                shared -> shared.store(nodeId) == 0 && shared.nodes().stream().noneMatch(node -> node.id() == nodeId));
        imported.clear();
        foundedIndex = Long.MAX_VALUE;
        isClosed = isNew || state.marks().has(Mark.FOUNDING);
        return isClosed ? state.marks().set(Mark.FOUNDING, true) : Operations.DONE;
    }

    /** Whether this node is in a cluster that may still lack sessions. */
    boolean isClosed() {
        return isClosed && state.isInCluster();
    }

    void describe(HeartbeatProto.Builder heartbeat) {
        heartbeat.setFounding(isClosed);
    }

    void onHeartbeat(long node, HeartbeatProto heartbeat) {
        if (isClosed) {
            imported.putIfAbsent(node, heartbeat.getDigestIndex());
            if (!heartbeat.getFounding() && foundedIndex == Long.MAX_VALUE) {
                foundedIndex = heartbeat.getDigestIndex();
            }
        }
    }

    /** Opens the barrier if this node has applied all imports; returns whether it is open. The cluster's thread. */
    boolean tryOpen() {
        if (isClosed
                && (replica.applied() >= foundedIndex
                        || (state.members().contains(nodeId) && missing().isEmpty()))) {
            isClosed = false;
            var unused = state.marks().set(Mark.FOUNDING, false);
        }
        return !isClosed;
    }

    /** The members whose sessions the barrier waits for. */
    List<Long> missing() {
        if (!isClosed()) {
            return List.of();
        }
        return state.members().stream()
                .filter(node -> node != nodeId && replica.applied() < imported.getOrDefault(node, Long.MAX_VALUE))
                .sorted()
                .toList();
    }

    /** Why the node serves no clients, with the remedy; empty if the barrier is open. */
    String trouble() {
        if (!isClosed()) {
            return "";
        }
        List<Long> missing = missing();
        return missing.isEmpty()
                ? "this node is joining the cluster"
                : "the new cluster is waiting for node "
                        + missing.stream().map(String::valueOf).collect(Collectors.joining(", "))
                        + " to join with its sessions. If that lasts, start that node, or give up its sessions with"
                        + " DELETE /api/v1/cluster/nodes/" + missing.getFirst();
    }
}
