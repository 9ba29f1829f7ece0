package org.rmqtt.core.cluster.replication;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets the inboxes whose replicas are complete, but share a zone, take turns to get a replica elsewhere. It holds at most one entry for each
 * inbox of this node. Confined like its {@link ReplicaPlacement}.
 */
final class ZoneRepair {
    private final Set<String> queued = new LinkedHashSet<>();
    private final Set<String> inProgress = new HashSet<>();

    /** Returns whether it is the turn of an inbox; otherwise the inbox is queued. */
    boolean request(String clientId) {
        boolean isItsTurn = inProgress.contains(clientId);
        if (!isItsTurn) {
            queued.add(clientId);
        }
        return isItsTurn;
    }

    /** An inbox needs no repair, or no more. */
    void finish(String clientId) {
        queued.remove(clientId);
        inProgress.remove(clientId);
    }

    /** Starts repairs until a number of them are in progress. */
    void start(int limit, Consumer<String> started) {
        for (Iterator<String> each = queued.iterator(); each.hasNext() && inProgress.size() < limit; ) {
            String clientId = each.next();
            each.remove();
            inProgress.add(clientId);
            started.accept(clientId);
        }
    }

    /** How many repairs are queued or in progress. */
    int size() {
        return queued.size() + inProgress.size();
    }

    void clear() {
        queued.clear();
        inProgress.clear();
    }
}
