package org.rmqtt.link;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteListener;

/**
 * The filters that this side subscribes to. The broker's calls only collect changes, and {@link #update} passes them to the interests.
 * Thread-safe, except for that method.
 */
final class LocalFilters implements RouteListener {

    /** A filter outlives its last subscription by this time, so that a subscriber that reconnects finds it in effect. */
    static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Set<Interest> interests = ConcurrentHashMap.newKeySet();

    // guarded by this
    private @Nullable List<String> snapshot;
    private Map<String, Integer> changes = new HashMap<>();

    // confined to the thread that updates
    /** The number of subscriptions of each filter; 0 while it lingers. */
    private final Map<String, Integer> counts = new HashMap<>();

    private final Map<String, Long> lingeringSince = new LinkedHashMap<>();
    private boolean isKnown;

    @Override
    public synchronized void reset(List<String> filters) {
        snapshot = filters;
        changes.clear();
    }

    @Override
    public void added(String filter) {
        change(filter, 1);
    }

    @Override
    public void removed(String filter) {
        change(filter, -1);
    }

    private synchronized void change(String filter, int by) {
        changes.merge(filter, by, Integer::sum);
    }

    /** Follows the filters within some topics, until {@link #unwatch}. */
    Interest watch(List<String> topics, Runnable onChange) {
        Interest interest = new Interest(topics, onChange);
        interests.add(interest);
        return interest;
    }

    void unwatch(Interest interest) {
        interests.remove(interest);
    }

    void update(long nowNanos, int maxFilters) {
        List<String> all;
        Map<String, Integer> delta;
        synchronized (this) {
            all = snapshot;
            delta = changes;
            snapshot = null;
            changes = new HashMap<>();
        }
        if (all != null) {
            isKnown = true;
            counts.forEach((filter, count) -> delta.merge(filter, -count, Integer::sum));
            all.forEach(filter -> delta.merge(filter, 1, Integer::sum));
        }
        delta.forEach((filter, by) -> count(filter, by, nowNanos));
        expire(nowNanos);
        if (isKnown) {
            interests.forEach(interest -> interest.update(counts.keySet(), maxFilters));
        }
    }

    private void count(String filter, int by, long nowNanos) {
        if (by == 0) {
            return;
        }
        if (!counts.containsKey(filter)) {
            interests.forEach(interest -> interest.changed(filter, true));
        }
        lingeringSince.remove(filter);
        if (counts.merge(filter, by, Integer::sum) == 0) {
            lingeringSince.put(filter, nowNanos);
        }
    }

    private void expire(long nowNanos) {
        for (Iterator<Map.Entry<String, Long>> oldest =
                        lingeringSince.entrySet().iterator();
                oldest.hasNext(); ) {
            Map.Entry<String, Long> entry = oldest.next();
            if (nowNanos - entry.getValue() < LINGER_NANOS) {
                return;
            }
            String filter = entry.getKey();
            oldest.remove();
            counts.remove(filter);
            interests.forEach(interest -> interest.changed(filter, false));
        }
    }
}
