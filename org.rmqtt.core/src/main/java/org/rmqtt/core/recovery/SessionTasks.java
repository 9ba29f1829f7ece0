package org.rmqtt.core.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.connection.SessionLoop;

/** Submits work for many sessions to their loops in batches, because a task for each session would wake its loop each time. */
final class SessionTasks {
    private static final int BATCH = 64;

    private SessionTasks() {}

    /** Runs an action for each item on its loop, in order. All tasks are submitted when this returns. */
    static <T> void submit(Iterable<T> items, Function<T, SessionLoop> loopOf, Consumer<T> action) {
        Map<SessionLoop, List<T>> batches = new LinkedHashMap<>();
        for (T item : items) {
            SessionLoop loop = loopOf.apply(item);
            List<T> batch = batches.computeIfAbsent(loop, any -> new ArrayList<>());
            batch.add(item);
            if (batch.size() == BATCH) {
                batches.remove(loop);
                submit(loop, batch, action);
            }
        }
        batches.forEach((loop, batch) -> submit(loop, batch, action));
    }

    private static <T> void submit(SessionLoop loop, List<T> batch, Consumer<T> action) {
        loop.execute(() -> {
            int next = 0;
            try {
                while (next < batch.size()) {
                    action.accept(batch.get(next++));
                }
            } finally {
                // an exception affects only its own session
                if (next < batch.size()) {
                    submit(loop, batch.subList(next, batch.size()), action);
                }
            }
        });
    }
}
