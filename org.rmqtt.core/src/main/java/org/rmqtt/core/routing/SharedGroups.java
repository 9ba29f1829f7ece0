package org.rmqtt.core.routing;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jetbrains.annotations.Nullable;

/** The groups of one filter. A change takes constant time, and the next reader makes the array. Thread-safe. */
final class SharedGroups {
    private final Map<String, SharedGroup> byName = new LinkedHashMap<>(2);

    /** Null after a change. */
    private volatile SharedGroup @Nullable [] all;

    SharedGroup[] all() {
        SharedGroup[] known = all;
        return known == null ? collect() : known;
    }

    private synchronized SharedGroup[] collect() {
        SharedGroup[] fresh = byName.values().toArray(SharedGroup[]::new);
        all = fresh;
        return fresh;
    }

    synchronized @Nullable SharedGroup get(String name) {
        return byName.get(name);
    }

    synchronized void add(SharedGroup group) {
        byName.put(group.name(), group);
        all = null;
    }

    synchronized void remove(SharedGroup group) {
        byName.remove(group.name());
        all = null;
    }

    synchronized boolean isEmpty() {
        return byName.isEmpty();
    }
}
