package org.rmqtt.core.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;

/** Brings the answers of plug-ins back to the loop that waits for them. */
final class PluginAnswers {
    private PluginAnswers() {}

    /** Calls back on the loop, in a task of its own. */
    static <T> void on(
            SessionLoop loop, CompletionStage<T> stage, Consumer<? super T> onValue, Consumer<Throwable> onFailure) {
        stage.whenComplete((value, failure) -> loop.execute(() -> {
            if (failure != null) {
                onFailure.accept(failure);
            } else {
                onValue.accept(value);
            }
        }));
    }

    /** The same for the result of {@link org.rmqtt.core.plugin.Guarded#await}, which never fails. */
    static <T> void on(SessionLoop loop, CompletableFuture<T> result, Consumer<? super T> then) {
        result.thenAccept(value -> loop.execute(() -> then.accept(value)));
    }

    /** The same, but at once if the result is there; on the loop. */
    static <T> void orNow(SessionLoop loop, CompletableFuture<T> result, Consumer<? super T> then) {
        T value = result.getNow(null);
        if (value == null) {
            on(loop, result, then);
        } else {
            then.accept(value);
        }
    }
}
