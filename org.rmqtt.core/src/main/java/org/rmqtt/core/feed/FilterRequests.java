package org.rmqtt.core.feed;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;

/**
 * The filters that the reader of a dynamic feed has set since this node began to read it. One request is finished before the latest one
 * begins, so that each takes effect, and old filters go, however often they change. Thread-safe.
 */
final class FilterRequests {

    private record Request(Set<String> filters, CompletableFuture<Void> applied) {}

    private @Nullable Request latest;
    private boolean hasLatestBegun;
    private @Nullable Request active;
    private boolean wasTried;

    synchronized void add(Set<String> filters) {
        latest = new Request(filters, latest == null || hasLatestBegun ? new CompletableFuture<>() : latest.applied);
        hasLatestBegun = false;
    }

    synchronized CompletionStage<Void> applied() {
        return latest == null ? CompletableFuture.completedFuture(null) : latest.applied;
    }

    /** The filters that the queue is to get; null if none were set. */
    synchronized @Nullable Set<String> wanted(boolean takesStep) {
        if (takesStep && active == null && latest != null && !hasLatestBegun) {
            active = latest;
            hasLatestBegun = true;
            wasTried = false;
        }
        Request request = active == null ? latest : active;
        return request == null ? null : request.filters;
    }

    /** Ends the active request if the queue has its filters, or has refused them. Returns whether another one waits then. */
    boolean stepTaken(boolean hasFilters) {
        Request done;
        boolean hasNext;
        synchronized (this) {
            done = hasFilters || wasTried ? active : null;
            wasTried = true;
            active = done == null ? active : null;
            hasNext = !hasLatestBegun;
        }
        complete(done);
        return done != null && hasNext;
    }

    /** Another node reads the feed. */
    void clear() {
        Request begun;
        Request last;
        synchronized (this) {
            begun = active;
            last = latest;
            active = null;
            latest = null;
        }
        complete(begun);
        complete(last);
    }

    private static void complete(@Nullable Request request) {
        if (request != null) {
            request.applied.complete(null);
        }
    }
}
