package org.rmqtt.core.env;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.rmqtt.api.connection.SessionLoop;

/** Helpers for work that is spread over the session loops. */
public final class Futures {
    private Futures() {}

    /** Starts an action for each item; completes when each has called its callback. */
    public static <T> CompletableFuture<Void> forAll(Collection<T> items, BiConsumer<T, Runnable> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        AtomicInteger pending = new AtomicInteger(items.size() + 1);
        Runnable countDown = () -> {
            if (pending.decrementAndGet() == 0) {
                done.complete(null);
            }
        };
        items.forEach(item -> action.accept(item, countDown));
        countDown.run();
        return done;
    }

    /** Completes when each loop has run the tasks that it has now, and those that these submit directly. */
    public static CompletableFuture<Void> flush(List<SessionLoop> loops) {
        return forAll(loops, (loop, done) -> loop.execute(() -> loop.execute(done)));
    }
}
