package org.rmqtt.core.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command.NodeRef;

/**
 * How many persistent sessions of the cluster have too few copies.
 *
 * @param one how many have one that is on a node which is up
 * @param waiting how many have none, by the nodes for any of which they wait
 */
record ReplicaMetrics(long one, Map<String, Long> waiting) {
    /** All is well. */
    static final ReplicaMetrics NONE = new ReplicaMetrics(0, Map.of());

    static ReplicaMetrics of(BrokerState state) {
        return of(state.copies(), state.nodes().stream().map(NodeRef::id).toList());
    }

    /** The same as a node sees it that knows the others; nothing if it is no member itself. */
    static ReplicaMetrics of(Map<Set<Long>, Integer> copies, NodeRef own, Collection<NodeRef> others) {
        return own == null
                ? NONE
                : of(
                        copies,
                        Stream.concat(Stream.of(own), others.stream())
                                .map(NodeRef::id)
                                .toList());
    }

    /**
     * The figures of now.
     *
     * @param copies how many sessions each set of nodes keeps
     * @param up the nodes that are up
     */
    static ReplicaMetrics of(Map<Set<Long>, Integer> copies, Collection<Long> up) {
        long one = 0;
        Map<String, Long> waiting = new TreeMap<>();
        for (Map.Entry<Set<Long>, Integer> each : copies.entrySet()) {
            long there = each.getKey().stream().filter(up::contains).count();
            if (there == 1) {
                one += each.getValue();
            } else if (there == 0) {
                waiting.put(text(each.getKey()), (long) each.getValue());
            }
        }
        return new ReplicaMetrics(one, waiting);
    }

    /** How many sessions are available, but have fewer replicas than the nodes that are up could provide, or only one among several members. */
    static long underReplicated(BrokerState state, int replicas, int members) {
        List<Long> up = state.nodes().stream().map(NodeRef::id).toList();
        return state.copies().entrySet().stream()
                .filter(each -> {
                    long there = each.getKey().stream().filter(up::contains).count();
                    return there > 0 && there < Math.min(replicas, Math.max(up.size(), Math.min(2, members)));
                })
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static String text(Set<Long> nodes) {
        // nobody has them if the disks of all have been exchanged
        return nodes.isEmpty()
                ? "nobody"
                : nodes.stream().sorted().map(node -> "node_" + node).collect(Collectors.joining("_or_"));
    }

    long none() {
        return waiting.values().stream().mapToLong(Long::longValue).sum();
    }
}
