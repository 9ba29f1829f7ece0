package org.rmqtt.bench.load;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Combines the requests of a {@link Fleet}'s devices. Only {@link #join} is called outside the fleet's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed request fails the result of its window.
public final class Requests {
    private Requests() {}

    /** Starts a request, and completes with its latency in nanoseconds. */
    public static CompletableFuture<Long> timed(Supplier<CompletableFuture<?>> request) {
        long start = System.nanoTime();
        return request.get().thenApply(reply -> System.nanoTime() - start);
    }

    /** Runs the requests 0, 1, 2 and so on while the condition holds, each after the previous one has succeeded. */
    public static CompletableFuture<Void> repeat(LongPredicate condition, LongFunction<CompletableFuture<?>> request) {
        return pipeline(1, condition, request);
    }

    /** The same with up to {@code window} requests in flight. Completes when all have succeeded, or with the first failure. */
    public static CompletableFuture<Void> pipeline(
            int window, LongPredicate condition, LongFunction<CompletableFuture<?>> request) {
        Window requests = new Window(window, condition, request);
        requests.fill();
        return requests.result;
    }

    /** Waits for the result of {@link Fleet#start}. */
    public static <T> T join(CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw new IOException("request failed: " + e.getCause(), e);
        }
    }

    /** Removes the wrapper that a chain of futures puts around a failure. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }

    private static final class Window {
        private final CompletableFuture<Void> result = new CompletableFuture<>();
        private final int size;
        private final LongPredicate condition;
        private final LongFunction<CompletableFuture<?>> request;
        private long next;
        private int inFlight;

        Window(int size, LongPredicate condition, LongFunction<CompletableFuture<?>> request) {
            this.size = size;
            this.condition = condition;
            this.request = request;
        }

        void fill() {
            try {
                while (!result.isDone() && inFlight < size && condition.test(next)) {
                    inFlight++;
                    request.apply(next++).whenComplete((reply, failure) -> {
                        inFlight--;
                        if (failure == null) {
                            fill();
                        } else {
                            result.completeExceptionally(failure);
                        }
                    });
                }
                if (inFlight == 0) {
                    result.complete(null);
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }
    }
}
