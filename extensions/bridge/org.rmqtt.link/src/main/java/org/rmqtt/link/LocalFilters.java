package org.rmqtt.link;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteListener;

/**
 * The filters that this side subscribes to. The broker's calls only collect changes, and {@link #update} passes them to the interests.
 * That method, {@link #refresh} and {@link #demand} are confined to one thread, and the others are thread-safe.
 */
final class LocalFilters implements RouteListener {

    /** A filter outlives its last subscription by this time, so that a subscriber that reconnects finds it in effect. */
    static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Set<Interest> interests = ConcurrentHashMap.newKeySet();

    private final NewFilters newFilters = new NewFilters();

    // guarded by this
    private final Set<String> pinned = new HashSet<>();
    private @Nullable List<String> snapshot;
    private Map<String, Integer> changes = new HashMap<>();
    private long appliedIndex;

    // confined to the thread that updates
    /** The number of subscriptions of each filter; 0 while it lingers. It is changed under the lock, with which other threads read it. */
    private final Map<String, Integer> counts = new HashMap<>();

    private final Map<String, Long> lingeringSince = new LinkedHashMap<>();
    private boolean isKnown;
    private int maxFilters = Integer.MAX_VALUE;

    @Override
    public synchronized void reset(List<String> filters) {
        snapshot = pinned.isEmpty()
                ? filters
                : Stream.concat(filters.stream(), pinned.stream()).toList();
        changes.clear();
        newFilters.add(null);
    }

    @Override
    public synchronized void added(String filter) {
        int change = changes.merge(filter, 1, Integer::sum);
        if (snapshot != null || counts.getOrDefault(filter, 0) + change == 1) {
            newFilters.add(filter);
        }
    }

    @Override
    public synchronized void removed(String filter) {
        changes.merge(filter, -1, Integer::sum);
    }

    @Override
    public synchronized void applied(long index) {
        appliedIndex = index;
        newFilters.applied(index);
    }

    /** A pinned filter counts as if it had a subscription. */
    synchronized void pin(String filter, boolean isPinned) {
        if (isPinned ? pinned.add(filter) : pinned.remove(filter)) {
            changes.merge(filter, isPinned ? 1 : -1, Integer::sum);
        }
    }

    /** Follows the filters within some topics for the connection with a client id, until {@link #unwatch}. */
    Interest watch(String owner, List<String> topics, Runnable onChange) {
        Interest interest = new Interest(owner, topics, onChange);
        interests.add(interest);
        return interest;
    }

    void unwatch(Interest interest) {
        interests.remove(interest);
    }

    /** Tells of new filters within some topics at once, without an update. */
    NewFilters.Cursor cursor(List<String> topics) {
        return newFilters.cursor(topics);
    }

    void update(long nowNanos, int newMaxFilters) {
        maxFilters = newMaxFilters;
        update(nowNanos, interests);
    }

    /** Updates one interest ahead of the others, whose connections may be too slow for more announcements. */
    void refresh(Interest interest, long nowNanos) {
        update(nowNanos, List.of(interest));
    }

    /** See {@link Interest#demand}. */
    void demand(String owner, long index, long nowNanos) {
        for (Interest interest : interests) {
            if (interest.owner().equals(owner)) {
                interest.demand(index);
                refresh(interest, nowNanos);
            }
        }
    }

    private void update(long nowNanos, Collection<Interest> which) {
        List<String> added = new ArrayList<>();
        long index = takeChanges(added, nowNanos);
        added.forEach(filter -> interests.forEach(interest -> interest.changed(filter, true)));
        expire(nowNanos);
        if (isKnown) {
            which.forEach(interest -> interest.update(counts.keySet(), maxFilters, index));
        }
    }

    /** Counts the collected changes, lists the filters that are new, and returns the log index of the last change. */
    private synchronized long takeChanges(List<String> added, long nowNanos) {
        Map<String, Integer> delta = changes;
        changes = new HashMap<>();
        if (snapshot != null) {
            isKnown = true;
            counts.forEach((filter, count) -> delta.merge(filter, -count, Integer::sum));
            snapshot.forEach(filter -> delta.merge(filter, 1, Integer::sum));
            snapshot = null;
        }
        delta.forEach((filter, by) -> count(filter, by, added, nowNanos));
        return appliedIndex;
    }

    private void count(String filter, int by, List<String> added, long nowNanos) {
        if (by == 0) {
            return;
        }
        if (!counts.containsKey(filter)) {
            added.add(filter);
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
            synchronized (this) {
                counts.remove(filter);
            }
            interests.forEach(interest -> interest.changed(filter, false));
        }
    }
}
