package org.rmqtt.core.limits.capacity;

import java.util.Map;
import java.util.function.LongPredicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.state.InboxPlace;

/**
 * The session storages of a Raft cluster as one node sees them, and the rules that follow from their capacity. Immutable.
 *
 * @param nodes all nodes that are up, including this one; empty if all are available
 */
public record ClusterCapacity(long ownNode, Map<Long, Capacity> nodes, int minReplicas) {
    /** All nodes are available, or there is no cluster. */
    public static final ClusterCapacity AVAILABLE = new ClusterCapacity(0, Map.of(), 0);

    /** Whether no rule applies. */
    public boolean isAvailable() {
        return nodes.isEmpty();
    }

    /** The capacity of a node's storage. */
    public Capacity of(long node) {
        return isAvailable() ? Capacity.AVAILABLE : nodes.getOrDefault(node, Capacity.AVAILABLE);
    }

    /** Whether another node reports that its storage is full, or nearly so. */
    public boolean isPeerInReserve(long node) {
        return node != ownNode && (of(node) == Capacity.SATURATED || of(node) == Capacity.FULL);
    }

    /** Whether full nodes leave fewer than {@code min_replicas} with space, so that nothing new can be persisted. */
    public boolean isExhausted() {
        return countWithSpace(node -> true) < Math.min(minReplicas, nodes.size());
    }

    private int countWithSpace(LongPredicate isReachable) {
        int count = 0;
        for (Map.Entry<Long, Capacity> node : nodes.entrySet()) {
            count += !node.getValue().rejects() && isReachable.test(node.getKey()) ? 1 : 0;
        }
        return count;
    }

    /** Whether messages for the persistent sessions of a node are rejected. */
    public boolean rejectsSessionsOn(long node) {
        return !isAvailable() && (of(node).rejects() || isExhausted());
    }

    /**
     * Whether this primary may replace a full follower. It may not while an earlier move from a full node is unfinished: one large
     * backlog would then fill one node after the other.
     */
    public boolean mayReplaceFullFollower(InboxPlace place, LongPredicate isReachable) {
        return !of(ownNode).rejects()
                && countWithSpace(node -> node == ownNode || isReachable.test(node)) >= minReplicas
                && place.donors().stream()
                        .noneMatch(donor -> of(donor.node()) == Capacity.FULL
                                && !place.copies().contains(donor.node()));
    }

    /** Whether this node cannot write, and enough others can. */
    public boolean mustHandOver() {
        return of(ownNode) == Capacity.FAILED
                && nodes.values().stream()
                                .filter(each -> each != Capacity.FAILED)
                                .count()
                        >= minReplicas;
    }

    /**
     * Whether a persistent session should connect to another node. A full node still serves the sessions that it stores, which drains it.
     *
     * @param place null for a new session
     */
    public boolean refusesSession(@Nullable InboxPlace place) {
        return mustHandOver()
                || (of(ownNode).rejects()
                        && !isExhausted()
                        && (place == null || !place.holders().contains(ownNode)));
    }
}
