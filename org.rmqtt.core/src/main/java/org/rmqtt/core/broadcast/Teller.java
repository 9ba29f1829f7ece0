package org.rmqtt.core.broadcast;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.rmqtt.core.env.Environment;

/** Tells one node what has changed, one request at a time, so that each has all that came meanwhile. On the thread of the package. */
final class Teller {
    private final Environment env;
    private final Executor thread;
    private final BooleanSupplier hasNews;
    private final Supplier<CompletionStage<Boolean>> step;
    private CompletableFuture<Void> next = new CompletableFuture<>();

    /** Null while no request is under way. */
    private CompletableFuture<Void> current;

    private long sinceNanos;

    /** {@code step} sends a request and completes, on the thread and without failing, with whether nothing was left over. */
    Teller(Environment env, Executor thread, BooleanSupplier hasNews, Supplier<CompletionStage<Boolean>> step) {
        this.env = env;
        this.thread = thread;
        this.hasNews = hasNews;
        this.step = step;
    }

    /** Any thread. */
    void wake() {
        thread.execute(this::told);
    }

    /** Done when the node knows all that has changed until now, or has failed to answer. */
    CompletableFuture<Void> told() {
        if (!hasNews.getAsBoolean()) {
            return current == null ? CompletableFuture.completedFuture(null) : current.copy();
        }
        CompletableFuture<Void> done = next.copy();
        tell();
        return done;
    }

    /** Sends a request, with news or without, unless one is under way. */
    void tell() {
        if (current == null) {
            current = next;
            next = new CompletableFuture<>();
            send();
        }
    }

    private void send() {
        sinceNanos = env.nanoTime();
        step.get().thenAccept(wasAll -> {
            if (!wasAll) {
                send();
                return;
            }
            CompletableFuture<Void> done = current;
            current = null;
            if (hasNews.getAsBoolean()) {
                tell();
            } else {
                CompletableFuture<Void> too = next;
                next = new CompletableFuture<>();
                too.complete(null);
            }
            done.complete(null);
        });
    }

    /** For how long an answer has been awaited. */
    long waitedMillis() {
        return current == null ? 0 : TimeUnit.NANOSECONDS.toMillis(env.nanoTime() - sinceNanos);
    }
}
