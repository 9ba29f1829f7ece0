package org.rmqtt.queue;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** What this node has counted for one queue since the plug-in started. Thread-safe. */
final class QueueCounters {
    enum Name {
        DELIVERED,
        ACKNOWLEDGED,
        REDELIVERED,
        TIMEOUTS,
        DEAD_LETTERED,
        DROPPED,
        DEAD_LETTERS_DROPPED
    }

    private final Map<Name, LongAdder> values = new EnumMap<>(Name.class);

    QueueCounters() {
        for (Name name : Name.values()) {
            values.put(name, new LongAdder());
        }
    }

    void add(Name name, long count) {
        if (count != 0) {
            Objects.requireNonNull(values.get(name)).add(count);
        }
    }

    Map<String, Long> byName() {
        Map<String, Long> all = new LinkedHashMap<>();
        values.forEach((name, value) -> all.put(name.name().toLowerCase(Locale.ROOT), value.sum()));
        return all;
    }
}
