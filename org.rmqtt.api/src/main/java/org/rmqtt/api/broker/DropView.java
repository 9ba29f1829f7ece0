package org.rmqtt.api.broker;

import java.util.Map;
import org.rmqtt.api.event.DropReason;

/**
 * The messages of a session that were dropped since it came to this node.
 *
 * @param counts how many, for the reasons that have any
 * @param lastTopic of the last one that was in memory; null if none was
 */
public record DropView(
        String clientId, Map<DropReason, Long> counts, DropReason lastReason, String lastTopic, long lastMillis) {
    /** The map is copied. */
    public DropView {
        counts = Map.copyOf(counts);
    }

    /** How many in all. */
    public long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
