package org.rmqtt.api.broker;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.event.DropReason;

/**
 * The messages that this node has dropped for a client, including those of its earlier sessions.
 *
 * @param counts how many, for the reasons that have any
 * @param lastTopic of the last one that was in memory; null if none was
 * @param causes the same drops in more detail
 */
public record DropView(
        String clientId,
        Map<DropReason, Long> counts,
        DropReason lastReason,
        String lastTopic,
        long lastMillis,
        List<Cause> causes) {
    /**
     * The drops that have one cause.
     *
     * @param reason such as {@code session expired}
     * @param count 0 if the number is unknown
     * @param key the settings that prevent such drops, with commas; empty if there is none
     * @param isRequested whether the client or an operator has asked for it, so that it raises no alarm
     */
    public record Cause(String reason, long count, String key, long lastMillis, boolean isRequested) {}

    /** The collections are copied. */
    public DropView {
        counts = Map.copyOf(counts);
        causes = List.copyOf(causes);
    }

    /** A view without causes. */
    public DropView(
            String clientId, Map<DropReason, Long> counts, DropReason lastReason, String lastTopic, long lastMillis) {
        this(clientId, counts, lastReason, lastTopic, lastMillis, List.of());
    }

    /** How many in all. */
    public long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
