package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The way of wills and delayed messages from records of their own to the records of sessions. It is closed while a journal goes, since a
 * message that took it then would be in neither, or in both. Thread-safe; only {@link #close} waits.
 */
public final class Passage {
    /** What is under way may wait for a full disk, or for another node. */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private int underWay;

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
            notifyAll();
        }
    }

    /** Lets nothing begin, and waits a while for what is under way. */
    public synchronized void close() {
        waiting = new ArrayList<>();
        long end = System.nanoTime() + CLOSE_NANOS;
        try {
            for (long left = CLOSE_NANOS; underWay > 0 && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
