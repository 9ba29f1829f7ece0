package org.rmqtt.api.overload;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The result of work for one client, which learns when that client has left. An authenticator or authorizer returns this stage itself,
 * not one derived from it. The broker never cancels other stages, because a plug-in may share them among clients. Thread-safe.
 *
 * @param <T> the type of the result
 */
public final class PendingResult<T> extends CompletableFuture<T> {
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    private volatile boolean isThrottled;

    /** Is not completed yet. */
    public PendingResult() {}

    /** Tells a stage that its client has left, if it is a {@code PendingResult}. */
    public static void abandon(CompletionStage<?> stage) {
        if (stage instanceof PendingResult<?> pending) {
            pending.abandoned.complete(true);
        }
    }

    /**
     * Runs an action when the client has left, or at once if it has. The action must not block. It should drop work that has not
     * started, and then cancel this stage.
     */
    public void onAbandoned(Runnable action) {
        CompletionStage<?> unused = abandoned.thenRun(action);
    }

    /** Whether a stage has ended without a result after its client had left. */
    public static boolean wasDropped(CompletionStage<?> stage) {
        return stage instanceof PendingResult<?> pending && pending.isAbandoned() && pending.isCompletedExceptionally();
    }

    /** Whether the client has left. */
    public boolean isAbandoned() {
        return abandoned.isDone();
    }

    /** Notes that the work waits behind other work of the same user, so that the broker can name that user to operators. */
    public void markThrottled() {
        isThrottled = true;
    }

    /** See {@link #markThrottled}. */
    public boolean isThrottled() {
        return isThrottled;
    }

    /** Like {@link #thenCompose}, but abandoning the result abandons both steps. */
    public <U> PendingResult<U> andThen(Function<? super T, ? extends CompletionStage<U>> next) {
        PendingResult<U> both = new PendingResult<>();
        both.isThrottled = isThrottled;
        both.onAbandoned(() -> abandon(this));
        CompletionStage<?> unused = thenCompose(value -> {
                    CompletionStage<U> second = next.apply(value);
                    both.onAbandoned(() -> abandon(second));
                    return second;
                })
                .handle((value, failure) ->
                        failure == null ? both.complete(value) : both.completeExceptionally(failure));
        return both;
    }
}
