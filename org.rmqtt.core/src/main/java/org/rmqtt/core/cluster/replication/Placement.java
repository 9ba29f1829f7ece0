package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.Rendezvous;
import org.rmqtt.state.Zones;

/**
 * Decides where the data of one primary belongs. Pure.
 *
 * @param primary the node that decides
 * @param nodes the nodes that respond and can write, and the primary
 */
public record Placement(long primary, Set<Long> nodes, Zones zones, ClusterCapacity capacity, ReplicaPolicy policy) {
    /** Of a node that is in no cluster. */
    static final Placement NONE =
            new Placement(0, Set.of(), Zones.NONE, ClusterCapacity.AVAILABLE, ReplicaPolicy.DEFAULT);

    /** A difference in load below one part in so many is not worth a move. */
    private static final int TOLERANCE_PARTS = 10;

    Placement withoutZones() {
        return new Placement(primary, nodes, Zones.NONE, capacity, policy);
    }

    /**
     * The next replicas of an inbox. Publishers wait for a silent replica, so that is replaced by as few nodes as the policy allows;
     * the rest catch up afterwards. A node that is not available becomes a replica only to reach {@code min_replicas}. Each replica
     * is in a zone of its own, as long as such a zone has a node that is a replica already, or is available.
     *
     * @param needsSpace whether the inbox is in use while a node is full
     */
    Set<Long> replicas(String clientId, InboxPlace place, boolean needsSpace) {
        boolean leavesFull =
                (needsSpace || place.isBackfilling()) && capacity.mayReplaceFullFollower(place, nodes::contains);
        List<Long> candidates = new ArrayList<>(nodes);
        candidates.removeIf(node -> node == primary
                || (capacity.of(node).rejects()
                        && (leavesFull || !(needsSpace || place.copies().contains(node)))));
        candidates.sort((a, b) -> compare(clientId, place, b, a));
        boolean areAllReachable = nodes.containsAll(place.copies());
        long preferred = candidates.stream()
                .filter(node -> place.copies().contains(node) || (areAllReachable && isAvailable(node)))
                .count();
        long count = 1 + Math.min(policy.replicas() - 1, Math.max(preferred, policy.minReplicas() - 1));
        Set<Long> chosen = new TreeSet<>(Set.of(primary));
        for (long node : candidates) {
            if (chosen.size() < count
                    && !zones.sharesZone(node, chosen)
                    && (place.copies().contains(node) || isAvailable(node))) {
                chosen.add(node);
            }
        }
        for (long node : candidates) {
            if (chosen.size() < count) {
                chosen.add(node);
            }
        }
        return chosen;
    }

    private boolean isAvailable(long node) {
        return capacity.of(node) == Capacity.AVAILABLE;
    }

    private int compare(String clientId, InboxPlace place, long a, long b) {
        if (capacity.of(a) != capacity.of(b)
                && place.copies().contains(a) == place.copies().contains(b)) {
            return capacity.of(b).compareTo(capacity.of(a));
        }
        // a replica first, then a donor, which has most of the backlog
        int byCopies = Long.compare(place.validUpTo(a), place.validUpTo(b));
        return byCopies != 0
                ? byCopies
                : Long.compareUnsigned(Rendezvous.weight(clientId, a), Rendezvous.weight(clientId, b));
    }

    /** Whether data on some nodes survives the loss of any zone, or no available node could improve on that. */
    public boolean spansZones(Collection<Long> holders) {
        if (zones.labels().isEmpty() || policy.minReplicas() < 2) {
            return true;
        }
        return holders.stream().map(zones::of).distinct().count() > 1
                || nodes.stream().noneMatch(node -> isAvailable(node) && !zones.sharesZone(node, holders));
    }

    /** The only node to which rebalancing moves a session. All primaries thus fill a node with its share, without any coordination. */
    long home(String clientId) {
        return nodes.stream()
                .max(Comparator.comparing(node -> Rendezvous.weight(clientId, node), Long::compareUnsigned))
                .orElse(primary);
    }

    /**
     * How many sessions the primary gives to each node at most.
     *
     * @param load the number of persistent sessions that each node owns
     * @param minDifference up to this difference, two nodes count as balanced
     */
    Map<Long, Integer> surplus(Map<Long, Integer> load, int minDifference) {
        int own = load.getOrDefault(primary, 0);
        Map<Long, Integer> surplus = new TreeMap<>();
        for (long node : nodes) {
            int difference = own - load.getOrDefault(node, 0);
            if (isAvailable(node) && difference > Math.max(minDifference, own / TOLERANCE_PARTS)) {
                surplus.put(node, difference / 2);
            }
        }
        return surplus;
    }
}
