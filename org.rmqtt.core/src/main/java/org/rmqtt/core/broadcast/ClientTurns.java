package org.rmqtt.core.broadcast;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Lets one thing at a time happen to the session of a client, in the order in which they come. On the thread of the package. */
final class ClientTurns {
    private final Executor thread;
    private final Map<String, CompletableFuture<Void>> last = new HashMap<>();

    ClientTurns(Executor thread) {
        this.thread = thread;
    }

    boolean isFree(String clientId) {
        return !last.containsKey(clientId);
    }

    /** Completes when it is the caller's turn, with what ends that on any thread. */
    CompletableFuture<Runnable> take(String clientId) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(clientId, over);
        Runnable end = () -> thread.execute(() -> {
            last.remove(clientId, over);
            over.complete(null);
        });
        return before == null ? CompletableFuture.completedFuture(end) : before.thenApply(done -> end);
    }
}
