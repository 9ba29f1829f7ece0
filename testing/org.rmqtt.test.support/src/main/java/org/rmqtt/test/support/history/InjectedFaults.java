package org.rmqtt.test.support.history;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The timeline of a test with processes, which knows only the faults that it has injected. Thread-safe. */
public final class InjectedFaults implements FaultTimeline {
    /** For so long after a fault, a node may still buffer messages for another one, or lag behind the log. */
    private static final long SETTLE_MILLIS = 10_000;

    private final List<Fault> faults = new CopyOnWriteArrayList<>();

    private record Fault(long node, boolean isKill, long from, long to) {
        boolean affects(long begin, long end) {
            return from <= end && to + SETTLE_MILLIS > begin;
        }
    }

    /** A node's process was killed at some time in an interval. */
    public void killed(long node, long from, long to) {
        faults.add(new Fault(node, true, from, to));
    }

    /** A node was paused, or one of its links was slow or cut. */
    public void impaired(long node, long from, long to) {
        faults.add(new Fault(node, false, from, to));
    }

    @Override
    public boolean isSteady(long from, long to) {
        return faults.stream().noneMatch(fault -> fault.affects(from, to));
    }

    @Override
    public long settledAfter(long millis) {
        return faults.stream()
                .filter(fault -> fault.affects(millis, millis))
                .findFirst()
                .map(fault -> settledAfter(fault.to() + SETTLE_MILLIS))
                .orElse(millis);
    }

    @Override
    public boolean wasImpaired(long node, long from, long to) {
        return faults.stream().anyMatch(fault -> fault.node() == node && fault.affects(from, to));
    }

    @Override
    public boolean hasFailed(long node, long from, long to) {
        return faults.stream()
                .anyMatch(fault -> fault.isKill() && fault.node() == node && fault.from() <= to && fault.to() >= from);
    }
}
