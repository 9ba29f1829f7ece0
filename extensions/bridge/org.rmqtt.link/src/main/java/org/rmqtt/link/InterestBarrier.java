package org.rmqtt.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;

/**
 * Delays an incoming message of the dialing side until the announcement that its {@linkplain InterestStamps stamp} names is in effect in the
 * outgoing queue. After a timeout it delays nothing until that has happened. For one pair of connections. Thread-safe.
 */
final class InterestBarrier {

    /** The server's interest as of a log index. */
    private record Announced(long index, CompletableFuture<?> applied) {}

    private final LongConsumer request;
    private final LongSupplier clock;
    private final long timeoutNanos;

    /** The log index of the latest announcement that is known to be in effect. */
    private volatile long effective = NewFilters.NONE;

    private Announced latest = new Announced(NewFilters.NONE, new CompletableFuture<>());

    /** The stamp of the message that waits or has timed out. */
    private long needed;

    private @Nullable CompletableFuture<Void> waiter;
    private long deadlineNanos;
    private boolean hasTimedOut;

    /** The consumer asks the server to announce its interest as of a log index. */
    InterestBarrier(LongConsumer request, LongSupplier clock, long timeoutNanos) {
        this.clock = clock;
        this.request = request;
        this.timeoutNanos = timeoutNanos;
    }

    /** The stage completes when the announced filters are in effect. */
    synchronized void announced(long index, CompletionStage<?> applied) {
        boolean wasAwaited = waiter != null && latest.index < needed;
        if (index < latest.index) {
            // the server has joined a cluster, and so has another log
            effective = NewFilters.NONE;
            needed = Math.min(needed, index);
        }
        latest = new Announced(index, applied.toCompletableFuture());
        if (wasAwaited && index >= needed) {
            await(latest);
        }
    }

    /**
     * Asks about the next message.
     *
     * @param stamp 0 if it has none
     * @return null if it may go on; otherwise when to ask again
     */
    @Nullable
    CompletionStage<?> delay(long stamp) {
        return effective >= stamp ? null : delayUnlessApplied(stamp);
    }

    private synchronized @Nullable CompletionStage<?> delayUnlessApplied(long stamp) {
        if (latest.applied.isDone()) {
            effective = latest.index;
        }
        hasTimedOut &= effective < needed;
        if (effective >= stamp || hasTimedOut) {
            return null;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        waiter = next;
        needed = stamp;
        deadlineNanos = clock.getAsLong() + timeoutNanos;
        if (latest.index >= stamp) {
            await(latest);
        } else {
            request.accept(stamp);
        }
        return next;
    }

    private void await(Announced announced) {
        var unused = announced.applied.whenComplete((result, failure) -> applied(announced.index));
    }

    private synchronized void applied(long index) {
        effective = Math.max(effective, Math.min(index, latest.index));
        if (effective >= needed) {
            release();
        }
    }

    /** Call it a few times a second. Returns whether a message has just timed out. */
    synchronized boolean checkTimeout() {
        boolean isOverdue = waiter != null && clock.getAsLong() - deadlineNanos >= 0;
        if (isOverdue) {
            hasTimedOut = true;
            release();
        }
        return isOverdue;
    }

    private void release() {
        CompletableFuture<Void> released = waiter;
        waiter = null;
        if (released != null) {
            released.complete(null);
        }
    }
}
