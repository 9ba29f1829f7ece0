package org.rmqtt.message.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Topics;

/** Values by the topic filters of one client. A lookup by topic scans only the filters with wildcards. Not thread-safe. */
final class FilterMap<V> {
    private final Map<String, V> exact = new HashMap<>(2);
    private final Map<String, V> wildcards = new HashMap<>(2);

    private Map<String, V> mapOf(String filter) {
        return filter.indexOf('+') >= 0 || filter.indexOf('#') >= 0 ? wildcards : exact;
    }

    @Nullable
    V get(String filter) {
        return mapOf(filter).get(filter);
    }

    void put(String filter, V value) {
        mapOf(filter).put(filter, value);
    }

    void remove(String filter) {
        mapOf(filter).remove(filter);
    }

    boolean isEmpty() {
        return exact.isEmpty() && wildcards.isEmpty();
    }

    /** The values of the filters that match a topic. */
    List<V> matching(String topic) {
        List<V> found = new ArrayList<>(1);
        V value = exact.get(topic);
        if (value != null) {
            found.add(value);
        }
        wildcards.forEach((filter, each) -> {
            if (Topics.matches(filter, topic)) {
                found.add(each);
            }
        });
        return found;
    }
}
