package org.rmqtt.core.cluster.peer;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.rmqtt.api.connection.SessionLoop;

/**
 * Tracks the log index that each other node has applied, so that a SUBACK can wait for all of them. At most one wait is pending per
 * SUBSCRIBE in flight. Thread-safe.
 *
 * <p>A node that seems to have crashed is not awaited, because its clients subscribe elsewhere just then. A broken connection alone is no
 * evidence of a crash: the node may still accept messages, and would route them without the subscription.
 */
public final class AppliedReports {
    /** Longer than the interval of heartbeats, which carry a report. */
    private static final long REPORT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier nanoTime;
    private final LongPredicate isUp;
    private final LongPredicate isReachable;
    private final Map<Long, Report> reports = new HashMap<>();
    private final PriorityQueue<Wait> waits = new PriorityQueue<>(Comparator.comparingLong(Wait::index));

    /** One timer serves all waits: a lower index has waited longer. */
    private boolean hasTimer;

    private record Report(long index, long receivedNanos) {}

    private record Wait(long index, SessionLoop loop, Runnable then, long dueNanos, Runnable onTimeout) {}

    AppliedReports(LongSupplier nanoTime, LongPredicate isUp, LongPredicate isReachable) {
        this.nanoTime = nanoTime;
        this.isUp = isUp;
        this.isReachable = isReachable;
    }

    /** Records a node's report. */
    synchronized void applied(long nodeId, long index) {
        reports.put(nodeId, new Report(index, nanoTime.getAsLong()));
        check();
    }

    synchronized void gone(long nodeId) {
        reports.remove(nodeId);
        check();
    }

    synchronized void retain(Collection<Long> nodes) {
        reports.keySet().retainAll(nodes);
        nodes.forEach(this::track);
        check();
    }

    private void track(long nodeId) {
        reports.computeIfAbsent(nodeId, id -> new Report(0, nanoTime.getAsLong()));
    }

    /**
     * Runs something on a loop when all given nodes have applied an index, or a time has passed.
     *
     * @param onTimeout told if the time has passed
     */
    public synchronized void whenAll(
            Collection<Long> nodes, long index, SessionLoop loop, Runnable then, long millis, Runnable onTimeout) {
        nodes.forEach(this::track);
        waits.add(new Wait(index, loop, then, nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis), onTimeout));
        check();
        setTimer();
    }

    private void setTimer() {
        Wait first = waits.peek();
        if (first != null && !hasTimer) {
            hasTimer = true;
            first.loop().schedule(this::poll, POLL_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void poll() {
        hasTimer = false;
        check();
        long now = nanoTime.getAsLong();
        while (!waits.isEmpty() && now - waits.peek().dueNanos() >= 0) {
            Wait late = waits.poll();
            late.loop().execute(late.onTimeout());
            late.loop().execute(late.then());
        }
        setTimer();
    }

    /** Completes the waits that no awaited node holds back. */
    private void check() {
        if (waits.isEmpty()) {
            return;
        }
        long everywhere = lowestApplied();
        while (!waits.isEmpty() && waits.peek().index() <= everywhere) {
            Wait done = waits.poll();
            done.loop().execute(done.then());
        }
    }

    /** Whether all responsive nodes have reported an index. */
    public synchronized boolean isAppliedEverywhere(long index) {
        return index <= lowestApplied();
    }

    private long lowestApplied() {
        long lowest = Long.MAX_VALUE;
        for (Map.Entry<Long, Report> node : reports.entrySet()) {
            if (isAwaited(node.getKey(), node.getValue())) {
                lowest = Math.min(lowest, node.getValue().index());
            }
        }
        return lowest;
    }

    /** A node that was declared down may still report, and never catch up. */
    private boolean isAwaited(long nodeId, Report last) {
        return isUp.test(nodeId)
                && (isReachable.test(nodeId) || nanoTime.getAsLong() - last.receivedNanos() < REPORT_TIMEOUT_NANOS);
    }
}
