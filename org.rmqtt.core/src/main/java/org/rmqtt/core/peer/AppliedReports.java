package org.rmqtt.core.peer;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;

/**
 * What other nodes have said that they have applied, and who waits until all have. A node that has fallen silent is not waited for: it
 * could not say so, and the clients of a dead node subscribe elsewhere just then. No more wait than SUBSCRIBEs are under way. Any thread.
 */
public final class AppliedReports {
    private final Environment env;
    private final Map<Long, Long> applied = new HashMap<>();
    private final PriorityQueue<Wait> waits = new PriorityQueue<>(Comparator.comparingLong(Wait::index));
    private final LongPredicate isHeard;

    /** One timer serves all: a lower index has waited longer. */
    private boolean hasTimer;

    private record Wait(long index, SessionLoop loop, Runnable then, long dueNanos, Runnable onTimeout) {}

    /** Waits only for nodes that are up and not silent. One that was declared down may still report, and never catch up. */
    AppliedReports(Environment env, LongPredicate isHeard) {
        this.env = env;
        this.isHeard = isHeard;
    }

    /** A node has said where it is. */
    synchronized void applied(long nodeId, long index) {
        applied.put(nodeId, index);
        check();
    }

    synchronized void gone(long nodeId) {
        applied.remove(nodeId);
        check();
    }

    synchronized void retain(Collection<Long> nodes) {
        applied.keySet().retainAll(nodes);
        nodes.forEach(node -> applied.putIfAbsent(node, 0L));
        check();
    }

    /** Where a node was when it was last heard of. */
    public synchronized long of(long nodeId) {
        return applied.getOrDefault(nodeId, 0L);
    }

    /**
     * Runs something on a loop when all given nodes have applied an index, or a time has passed.
     *
     * @param onTimeout told if the time has passed
     */
    public synchronized void whenAll(
            Collection<Long> nodes, long index, SessionLoop loop, Runnable then, long millis, Runnable onTimeout) {
        nodes.forEach(node -> applied.putIfAbsent(node, 0L));
        waits.add(new Wait(index, loop, then, env.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), onTimeout));
        check();
        setTimer();
    }

    private void setTimer() {
        Wait first = waits.peek();
        if (first != null && !hasTimer) {
            hasTimer = true;
            first.loop().schedule(this::giveUp, first.dueNanos() - env.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void giveUp() {
        hasTimer = false;
        long now = env.nanoTime();
        while (!waits.isEmpty() && now - waits.peek().dueNanos() >= 0) {
            Wait late = waits.poll();
            late.loop().execute(late.onTimeout());
            late.loop().execute(late.then());
        }
        setTimer();
    }

    /** Lets those go on who need not wait any more; to be called when a node has fallen silent, too. */
    synchronized void check() {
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
        for (Map.Entry<Long, Long> node : applied.entrySet()) {
            if (isHeard.test(node.getKey())) {
                lowest = Math.min(lowest, node.getValue());
            }
        }
        return lowest;
    }
}
