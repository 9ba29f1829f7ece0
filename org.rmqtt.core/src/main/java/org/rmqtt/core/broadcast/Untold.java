package org.rmqtt.core.broadcast;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntBiFunction;

/** What one other node has not been told yet: each key once, however often it has changed. Thread-safe. */
final class Untold<V> {
    /** With more, the node is told everything anew, which is bounded by what there is. */
    private static final int MOST_BEYOND_FIRST = 1_000_000;

    private static final int BATCH_KEYS = 4096;

    private final Runnable wake;
    private Map<String, V> changes = new LinkedHashMap<>();

    /** 0 while nothing is gathered. */
    private int most;

    /** {@code wake} is run when there is something again. */
    Untold(Runnable wake) {
        this.wake = wake;
    }

    /** Gathers from now on, beginning with these. */
    synchronized void begin(Map<String, V> all) {
        changes.putAll(all);
        most = changes.size() + MOST_BEYOND_FIRST;
    }

    synchronized void end() {
        changes = new LinkedHashMap<>();
        most = 0;
    }

    synchronized boolean hasEnded() {
        return most == 0;
    }

    synchronized boolean isEmpty() {
        return changes.isEmpty();
    }

    synchronized void add(String key, V value) {
        if (most > 0) {
            boolean wasEmpty = changes.isEmpty();
            changes.put(key, value);
            if (changes.size() > most) {
                end();
            } else if (wasEmpty) {
                wake.run();
            }
        }
    }

    /** Gives away the oldest, without a lock, to a taker that tells their bytes; whether that were all. */
    boolean take(ToIntBiFunction<String, V> taker) {
        for (int keys = 0, bytes = 0; keys < BATCH_KEYS && bytes < PeerRequests.CHUNK_BYTES; keys++) {
            Map.Entry<String, V> next = poll();
            if (next == null) {
                return true;
            }
            bytes += taker.applyAsInt(next.getKey(), next.getValue());
        }
        return false;
    }

    private synchronized Map.Entry<String, V> poll() {
        String key = changes.isEmpty() ? null : changes.keySet().iterator().next();
        return key == null ? null : Map.entry(key, changes.remove(key));
    }
}
