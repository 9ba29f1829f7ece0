package org.rmqtt.core.journal;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * Counts the loops and sessions that a publisher waits for. The publisher is acknowledged when each session has either
 * committed the message or received its client's acknowledgement. Thread-safe.
 */
public final class PendingMessage {
    private static final long ENTRY = 1L << 32;
    private static final AtomicLongFieldUpdater<PendingMessage> OPEN =
            AtomicLongFieldUpdater.newUpdater(PendingMessage.class, "open");

    private final LoopJournal home;
    private final Runnable whenDone;

    /** The low half counts what is still awaited, the creator included; the high half counts all entries. */
    private volatile long open = 1;

    /**
     * A message that is being routed; the creator calls {@link #done} when that has finished.
     *
     * @param home the loop of the publisher, on which {@code whenDone} runs
     */
    public PendingMessage(LoopJournal home, Runnable whenDone) {
        this.home = home;
        this.whenDone = whenDone;
    }

    /** Waits for one more loop. */
    public void add() {
        OPEN.incrementAndGet(this);
    }

    /** Waits for one more session. */
    public void addEntry() {
        OPEN.addAndGet(this, ENTRY + 1);
    }

    /** Whether exactly one session gets the message, and no other one will. */
    public boolean isForOne() {
        return open == ENTRY + 1;
    }

    /** One loop or session has finished; {@code here} is the caller's loop. */
    public void done(LoopJournal here) {
        if ((int) OPEN.decrementAndGet(this) == 0) {
            here.runOn(home, whenDone);
        }
    }
}
