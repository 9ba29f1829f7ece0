package org.rmqtt.queue;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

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

    private final AtomicLongArray values = new AtomicLongArray(Name.values().length);

    void add(Name name, long count) {
        if (count != 0) {
            values.addAndGet(name.ordinal(), count);
        }
    }

    Map<String, Long> byName() {
        Map<String, Long> all = new LinkedHashMap<>();
        for (Name name : Name.values()) {
            all.put(name.name().toLowerCase(Locale.ROOT), values.get(name.ordinal()));
        }
        return all;
    }
}
