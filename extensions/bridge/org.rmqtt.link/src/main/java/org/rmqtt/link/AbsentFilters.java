package org.rmqtt.link;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Topics;

/**
 * Knows which filters have recently lost their last subscription, and whether a start or the loss of a node was the cause. Those stay among
 * the {@link LocalFilters} while they are awaited. The broker's calls only collect changes; all else is confined to the plug-in's thread.
 */
final class AbsentFilters implements RouteListener {

    /** Further filters are not awaited. */
    private static final int MAX_FILTERS = 100_000;

    /** The sessions of a lost node end within this time after the node is seen to be down. */
    private static final long NODE_LOSS_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Since when a filter has had no subscription, and whether this side is to blame. */
    record Absence(long sinceNanos, boolean isOutage) {}

    /** The absent filters at one moment. Immutable. */
    static final class Snapshot {
        static final Snapshot EMPTY = new Snapshot(Map.of());

        private final Map<String, Absence> absences;
        private final FilterSet all;
        private final List<Map.Entry<String, Absence>> wildcards;

        private Snapshot(Map<String, Absence> absences) {
            this.absences = new HashMap<>(absences);
            this.all = new FilterSet(absences.keySet());
            this.wildcards = this.absences.entrySet().stream()
                    .filter(entry -> Topics.hasWildcard(entry.getKey()))
                    .toList();
        }

        boolean isEmpty() {
            return absences.isEmpty();
        }

        /** A filter that matches a topic and is awaited; null if there is none. */
        @Nullable
        String find(String topic, Predicate<Absence> isAwaited) {
            if (!all.covers(topic)) {
                return null;
            }
            Absence exact = absences.get(topic);
            return exact != null && isAwaited.test(exact)
                    ? topic
                    : wildcards.stream()
                            .filter(entry -> isAwaited.test(entry.getValue()) && Topics.matches(entry.getKey(), topic))
                            .map(Map.Entry::getKey)
                            .findAny()
                            .orElse(null);
        }
    }

    private record Change(int by, long nanos) {}

    private final LocalFilters announced;
    private final LongSupplier clock;

    // guarded by this
    private @Nullable List<String> reset;
    private Map<String, Change> changes = new HashMap<>();

    private final Map<String, Integer> counts = new HashMap<>();
    private final Map<String, Absence> absences = new HashMap<>();
    private Predicate<String> isRelevant = filter -> true;
    private boolean isKnown;
    private boolean hasStarted;
    private boolean isStopping;
    private boolean hasChanged;
    private long outageEndNanos;
    private @Nullable Snapshot snapshot;

    /** The filters are those of before this start. */
    AbsentFilters(LocalFilters announced, Collection<String> last, LongSupplier clock) {
        this.announced = announced;
        this.clock = clock;
        this.outageEndNanos = clock.getAsLong();
        last.forEach(filter -> setAbsent(filter, new Absence(outageEndNanos, true)));
    }

    @Override
    public synchronized void reset(List<String> filters) {
        reset = filters;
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
        changes.merge(filter, new Change(by, clock.getAsLong()), (old, next) -> new Change(old.by + by, next.nanos));
    }

    /** Follows other filters from the next {@link #reset} on. */
    void setRelevant(Predicate<String> test) {
        isRelevant = test;
        isKnown = false;
    }

    /** The subscribers that have just left, or are about to, were those of a node that is down. */
    void nodeLost() {
        outageEndNanos = clock.getAsLong() + NODE_LOSS_NANOS;
        Map.copyOf(absences).forEach((filter, absence) -> setAbsent(filter, new Absence(absence.sinceNanos, true)));
    }

    /** The subscribers that leave from now on are awaited after the next start, however long this shutdown takes. */
    void nodeStopping() {
        isStopping = true;
    }

    /** Applies the changes, and forgets what no link awaits any more. Returns whether the subscriptions are known. */
    boolean update(long maxLingerNanos) {
        List<String> all;
        Map<String, Change> delta;
        synchronized (this) {
            all = reset;
            delta = changes;
            reset = null;
            changes = new HashMap<>();
        }
        long now = clock.getAsLong();
        if (all != null) {
            recount(all, now);
        }
        if (!isKnown) {
            return false;
        }
        delta.forEach(this::count);
        if (!isStopping) {
            expire(now, maxLingerNanos);
        }
        return true;
    }

    private void expire(long now, long maxLingerNanos) {
        absences.entrySet().stream()
                .filter(entry -> now - entry.getValue().sinceNanos
                        >= (entry.getValue().isOutage ? maxLingerNanos : LocalFilters.LINGER_NANOS))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::forget);
    }

    private void recount(List<String> all, long now) {
        Set<String> before = filters();
        Set<String> present = new HashSet<>(counts.keySet());
        counts.clear();
        all.stream().filter(isRelevant).forEach(filter -> counts.merge(filter, 1, Integer::sum));
        for (String filter : before) {
            if (counts.containsKey(filter) || !isRelevant.test(filter)) {
                setAbsent(filter, null);
            } else if (!hasStarted || present.contains(filter)) {
                setAbsent(filter, new Absence(now, !hasStarted || isKnown));
            }
        }
        hasChanged |= !filters().equals(before);
        isKnown = true;
        hasStarted = true;
    }

    private void count(String filter, Change change) {
        boolean isListed = counts.containsKey(filter) || absences.containsKey(filter);
        if (!isListed && !isRelevant.test(filter)) {
            return;
        }
        hasChanged |= !isListed;
        if (counts.merge(filter, change.by, Integer::sum) > 0) {
            setAbsent(filter, null);
        } else {
            counts.remove(filter);
            setAbsent(filter, new Absence(change.nanos, isStopping || change.nanos - outageEndNanos < 0));
        }
    }

    private void forget(String filter) {
        setAbsent(filter, null);
        hasChanged = true;
    }

    private void setAbsent(String filter, @Nullable Absence next) {
        Absence old = absences.get(filter);
        if (Objects.equals(old, next) || (old == null && absences.size() >= MAX_FILTERS)) {
            return;
        }
        if (next == null) {
            absences.remove(filter);
        } else {
            absences.put(filter, next);
        }
        snapshot = null;
        announced.pin(filter, next != null && next.isOutage);
    }

    boolean hasOutage() {
        return absences.values().stream().anyMatch(Absence::isOutage);
    }

    Snapshot snapshot() {
        if (snapshot == null) {
            snapshot = new Snapshot(absences);
        }
        return snapshot;
    }

    /** Whether {@link #filters} have changed since the last call. */
    boolean takeChange() {
        boolean result = hasChanged;
        hasChanged = false;
        return result;
    }

    int size() {
        return Math.min(MAX_FILTERS, counts.size() + absences.size());
    }

    /** The present and the absent filters. */
    Set<String> filters() {
        Set<String> all = new HashSet<>(counts.keySet());
        all.addAll(absences.keySet());
        return all;
    }

    /** As many of them as are awaited after a start. */
    List<String> toPersist() {
        return filters().stream().limit(MAX_FILTERS).toList();
    }
}
