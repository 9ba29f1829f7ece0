package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.event.DropReason;

/**
 * The drops of one client that have one cause.
 *
 * @param count 0 if the number is unknown
 * @param lastTopic null if no message was in memory
 * @param lastKey what would have prevented the last drop; null if that is the key of the cause
 */
record DropTally(
        long count,
        @Nullable String lastTopic,
        long lastMillis,
        @Nullable String lastKey) {
    private static final int TOPIC_CHARS = 256;

    DropTally {
        if (lastTopic != null && lastTopic.length() > TOPIC_CHARS) {
            lastTopic = lastTopic.substring(0, TOPIC_CHARS);
        }
    }

    DropTally(long count, @Nullable String lastTopic, long lastMillis) {
        this(count, lastTopic, lastMillis, null);
    }

    DropTally withKey(String key) {
        return new DropTally(count, lastTopic, lastMillis, key);
    }

    /** A sum with an unknown number is unknown. */
    DropTally plus(DropTally later) {
        return new DropTally(
                count == 0 || later.count == 0 ? 0 : count + later.count,
                later.lastTopic == null ? lastTopic : later.lastTopic,
                Math.max(lastMillis, later.lastMillis),
                later.lastKey);
    }

    /** There must be at least one tally. */
    static DropView view(String clientId, Map<DropCause, DropTally> tallies) {
        Map<DropReason, Long> counts = new EnumMap<>(DropReason.class);
        List<DropView.Cause> causes = new ArrayList<>();
        tallies.forEach((cause, tally) -> {
            counts.merge(cause.reason, tally.count, Long::sum);
            causes.add(new DropView.Cause(
                    cause.text(),
                    tally.count,
                    Objects.requireNonNullElse(tally.lastKey, cause.key(clientId)),
                    tally.lastMillis,
                    cause.isRequested()));
        });
        Map.Entry<DropCause, DropTally> last =
                Collections.max(tallies.entrySet(), Comparator.comparingLong(each -> each.getValue().lastMillis));
        return new DropView(
                clientId, counts, last.getKey().reason, last.getValue().lastTopic, last.getValue().lastMillis, causes);
    }
}
