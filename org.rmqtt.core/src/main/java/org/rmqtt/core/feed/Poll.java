package org.rmqtt.core.feed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SessionLoop;

/** Waits a bounded time for a condition of the replicated state, without blocking the loop that checks it. */
final class Poll {
    private static final long INTERVAL_MILLIS = 20;
    private static final int MAX_CHECKS = 200;

    private final SessionLoop loop;
    private final Supplier<CompletionStage<Boolean>> condition;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private int checks;

    private Poll(SessionLoop loop, Supplier<CompletionStage<Boolean>> condition) {
        this.loop = loop;
        this.condition = condition;
    }

    /** Any thread. A check that fails counts as false. */
    static CompletionStage<Void> until(SessionLoop loop, Supplier<CompletionStage<Boolean>> condition) {
        Poll poll = new Poll(loop, condition);
        loop.execute(poll::check);
        return poll.done;
    }

    private void check() {
        condition.get().whenCompleteAsync((holds, failure) -> checked(failure == null && holds), loop);
    }

    private void checked(boolean holds) {
        if (holds) {
            done.complete(null);
        } else if (++checks < MAX_CHECKS) {
            loop.schedule(this::check, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            done.completeExceptionally(new TimeoutException("timeout while waiting for the routes to change"));
        }
    }
}
