package org.rmqtt.state;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** How many inboxes each set of nodes keeps. Written by the applier; any thread may read. */
final class CopyCounts {
    private final Map<Set<Long>, Integer> counts = new ConcurrentHashMap<>();
    private final AtomicInteger backfilling = new AtomicInteger();

    /** An inbox has another place; null for none. */
    void change(InboxPlace before, InboxPlace after) {
        if (before != null) {
            counts.computeIfPresent(Set.copyOf(before.copies()), (nodes, count) -> count == 1 ? null : count - 1);
            backfilling.addAndGet(before.isBackfilling() ? -1 : 0);
        }
        if (after != null) {
            counts.merge(Set.copyOf(after.copies()), 1, Integer::sum);
            backfilling.addAndGet(after.isBackfilling() ? 1 : 0);
        }
    }

    int backfilling() {
        return backfilling.get();
    }

    Map<Set<Long>, Integer> all() {
        return Map.copyOf(counts);
    }
}
