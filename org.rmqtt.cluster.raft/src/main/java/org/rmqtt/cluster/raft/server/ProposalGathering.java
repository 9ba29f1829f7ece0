package org.rmqtt.cluster.raft.server;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long the leader waits for the proposals of other nodes. When several nodes are under load, their batches arrive a few
 * milliseconds apart, and each would get a log entry of its own. So large batches wait for the nodes that have recently proposed large
 * ones too. A small batch ends the wait, because it comes from a node without load. Confined to the submitting thread.
 */
final class ProposalGathering {

    /** An entry waits for at most this many commit latencies. */
    static final int WAIT_FACTOR = 2;

    /** Far below the time after which a follower suspects its link to the leader. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A node is no longer awaited after this many entries without a large proposal of it. */
    static final int MAX_MISSED_ENTRIES = 3;

    /** For each awaited node, the number of the last entry with a large proposal of it. */
    private final Map<Long, Long> lastEntries = new HashMap<>();

    private long entries;
    private boolean isWaiting;
    private long sinceNanos;

    /**
     * Returns the time after which to ask again, or 0 to append the queued commands now.
     *
     * @param queued the number of commands of each node that has any, with {@link Waiting#OWN} for the leader
     */
    long delay(Map<Long, Integer> queued, long commitNanos, long maxLingerNanos, long nowNanos) {
        if (queued.keySet().containsAll(lastEntries.keySet())) {
            return 0;
        }
        for (int commands : queued.values()) {
            if (commands < BatchPace.MIN_PENDING) {
                return 0;
            }
        }
        if (!isWaiting) {
            isWaiting = true;
            sinceNanos = nowNanos;
        }
        long limit = Math.min(Math.min(MAX_WAIT_NANOS, maxLingerNanos), WAIT_FACTOR * commitNanos);
        return Math.max(0, limit - (nowNanos - sinceNanos));
    }

    /** An entry was appended, with so many commands of each node. */
    void appended(Map<Long, Integer> commands) {
        isWaiting = false;
        entries++;
        commands.forEach((node, count) -> {
            if (node != Waiting.OWN && count >= BatchPace.MIN_PENDING) {
                lastEntries.put(node, entries);
            }
        });
        lastEntries.values().removeIf(last -> entries - last >= MAX_MISSED_ENTRIES);
    }
}
