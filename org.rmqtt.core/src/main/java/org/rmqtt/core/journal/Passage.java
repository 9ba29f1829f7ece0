package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The way of wills and delayed messages from records of their own to the records of sessions. It is closed while a journal goes, since a
 * message that took it then would be in neither, or in both. Thread-safe.
 */
public final class Passage {

    private int underWay;
    private CompletableFuture<Void> empty = new CompletableFuture<>();

    /** Who has found it closed, one for each will and delayed message at most; null while it is open. */
    private List<Runnable> waiting;

    /**
     * Whether a message may begin its way; {@link #leave} follows then.
     *
     * @param otherwise run on any thread when it is open again
     */
    public synchronized boolean enter(Runnable otherwise) {
        if (waiting != null) {
            waiting.add(otherwise);
            return false;
        }
        underWay++;
        return true;
    }

    /** Whoever is to have a message has it, and its own record is dropped. */
    public synchronized void leave() {
        if (--underWay == 0) {
            empty.complete(null);
        }
    }

    /** Lets nothing begin; completes when no message is in flight. */
    public synchronized CompletableFuture<Void> close() {
        waiting = new ArrayList<>();
        empty = underWay == 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        return empty;
    }

    /** Those who have waited try again, in their order. */
    public void open() {
        List<Runnable> all;
        synchronized (this) {
            all = waiting;
            waiting = null;
        }
        all.forEach(Runnable::run);
    }
}
