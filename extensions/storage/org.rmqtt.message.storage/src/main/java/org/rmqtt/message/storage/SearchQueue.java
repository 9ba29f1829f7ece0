package org.rmqtt.message.storage;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.overload.FairQueue;

/**
 * Lets clients take turns with wildcard searches, each of which may scan all topics. The store's other tasks run between the
 * turns. The tasks of one client stay in order. Confined to the thread of the store.
 */
final class SearchQueue {
    /** The core has stopped waiting for an answer by then. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Executor thread;

    /** Bounded by delay: a search that {@link #isOverdue} is skipped. */
    private final FairQueue<Runnable> queue = new FairQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, Runnable::run);

    private boolean isScheduled;

    SearchQueue(Executor thread) {
        this.thread = thread;
    }

    static boolean isOverdue(long askedNanos) {
        return System.nanoTime() - askedNanos > TIMEOUT_NANOS;
    }

    /** Runs a task at once, unless it is a search or its client has one queued. */
    void run(String clientId, boolean isSearch, Runnable task) {
        List<String> source = List.of(clientId);
        if (isSearch || queue.size(source) > 0) {
            queue.offer(source, task, 0);
            schedule();
        } else {
            task.run();
        }
    }

    private void schedule() {
        if (!isScheduled && !queue.isEmpty()) {
            isScheduled = true;
            thread.execute(this::runTurn);
        }
    }

    private void runTurn() {
        long start = System.nanoTime();
        try {
            do {
                Objects.requireNonNull(queue.poll()).run();
            } while (!queue.isEmpty() && System.nanoTime() - start < TURN_NANOS);
        } finally {
            isScheduled = false;
            schedule();
        }
    }
}
