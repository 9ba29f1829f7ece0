package org.rmqtt.core.cluster.failover;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses among damaged or outdated replicas when no intact one is left. Every node is asked first. The replica with the newest record wins,
 * and among those the one with the most records. Confined to the session's loop.
 */
final class SalvageChoice {
    private static final Comparator<Extent> RANK =
            Comparator.<Extent>comparingLong(extent -> extent.lastNumber).thenComparingLong(extent -> extent.records);

    private final Map<Long, Extent> seen = new HashMap<>();

    /** How much one replica has. */
    static final class Extent {
        private long lastNumber;
        private long records;

        void add(long number) {
            lastNumber = Math.max(lastNumber, number);
            records++;
        }
    }

    void offer(long node, Extent extent) {
        seen.put(node, extent);
    }

    /** The nodes that have yet to answer, or else those with the best replica; empty if none has any. */
    List<Long> sources(List<Long> up, Set<Long> missing) {
        List<Long> candidates =
                up.stream().filter(node -> !missing.contains(node)).toList();
        List<Long> unseen =
                candidates.stream().filter(node -> !seen.containsKey(node)).toList();
        return unseen.isEmpty()
                ? candidates.stream()
                        .filter(node -> candidates.stream()
                                .allMatch(other -> RANK.compare(seen.get(node), seen.get(other)) >= 0))
                        .toList()
                : unseen;
    }
}
