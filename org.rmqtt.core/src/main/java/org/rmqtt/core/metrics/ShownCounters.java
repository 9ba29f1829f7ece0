package org.rmqtt.core.metrics;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The counters as operators see them: those of clients, sessions and messages stand still while they are switched off. Thread-safe. */
public final class ShownCounters {
    private static final Pattern SWITCHED = Pattern.compile("client\\.|session\\.|messages\\.");

    private final Counters counters;
    private final Map<String, Long> missed = new HashMap<>();
    private Map<String, Long> standing = Map.of();

    /** They are on. The core itself goes on counting, since it steers by some. */
    public ShownCounters(Counters counters) {
        this.counters = counters;
    }

    /** Switches them on or off. */
    public synchronized void setOn(boolean isOn) {
        if (isOn) {
            Map<String, Long> now = counters.all();
            standing.forEach((name, shown) -> missed.put(name, now.get(name) - shown));
            standing = Map.of();
        } else {
            standing = all();
            standing.keySet().removeIf(name -> !SWITCHED.matcher(name).lookingAt());
        }
    }

    /** All of them by name. */
    public synchronized Map<String, Long> all() {
        Map<String, Long> shown = new LinkedHashMap<>(counters.all());
        missed.forEach((name, count) -> shown.merge(name, -count, Long::sum));
        shown.putAll(standing);
        return shown;
    }
}
