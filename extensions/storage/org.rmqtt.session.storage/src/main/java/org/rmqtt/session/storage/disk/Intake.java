package org.rmqtt.session.storage.disk;

import java.util.concurrent.atomic.AtomicReference;
import org.rmqtt.api.journal.JournalRecord;

/**
 * What threads of the broker hand to the journal, in one order: each step names the one before, so that a number and a place
 * come from one exchange of a reference, and nobody waits.
 */
final class Intake {
    /** What a step costs in memory besides the record. */
    private static final int STEP_BYTES = 64;

    private static final int GATHER_BYTES = 16_384 * STEP_BYTES;

    /** What is to be done. */
    enum Kind {
        /** Nothing: what came before has been taken. */
        TAKEN,
        APPEND,
        DROP,
        CLEAR,
        CALL
    }

    /** One step; the next one is set when it is taken. */
    static final class Step {
        final Kind kind;

        /** A record, or what is to be called. */
        final Object subject;

        /** The record to be dropped. */
        final long dropped;

        /** The last number that was given: for a record its own. */
        final long last;

        /** All bytes that have ever come, those of this step included. */
        final long bytes;

        private Step before;
        Step next;

        private Step(Kind kind, Object subject, long dropped, long last, long bytes, Step before) {
            this.kind = kind;
            this.subject = subject;
            this.dropped = dropped;
            this.last = last;
            this.bytes = bytes;
            this.before = before;
        }
    }

    private final AtomicReference<Step> latest;

    /** Goes on after the last number of an earlier process. */
    Intake(long last) {
        latest = new AtomicReference<>(new Step(Kind.TAKEN, null, 0, last, 0, null));
    }

    long append(JournalRecord record) {
        return add(Kind.APPEND, record, 0, cost(record)).last;
    }

    /** Returns true once in a long series of drops. No backpressure bounds their steps, so the caller has them gathered. */
    boolean drop(long number) {
        return add(Kind.DROP, null, number, STEP_BYTES).bytes % GATHER_BYTES < STEP_BYTES;
    }

    /** Changes the last number that was assigned; it is an empty drop for the writer. */
    void continueAfter(long number) {
        latest.updateAndGet(before -> before.last == number
                ? before
                : new Step(Kind.DROP, null, 0, number, before.bytes + STEP_BYTES, before));
    }

    void clear() {
        add(Kind.CLEAR, null, 0, STEP_BYTES);
    }

    void call(Runnable action) {
        add(Kind.CALL, action, 0, STEP_BYTES);
    }

    /** What a record counts until it is written or dropped. */
    static long cost(JournalRecord record) {
        return STEP_BYTES + (long) Math.max(0, record.weight());
    }

    /** What any other step counts until it is taken. */
    static long cost() {
        return STEP_BYTES;
    }

    private Step add(Kind kind, Object subject, long dropped, long cost) {
        while (true) {
            Step before = latest.get();
            long last = kind == Kind.APPEND ? before.last + 1 : before.last;
            Step step = new Step(kind, subject, dropped, last, before.bytes + cost, before);
            if (latest.compareAndSet(before, step)) {
                return step;
            }
        }
    }

    boolean isEmpty() {
        return latest.get().kind == Kind.TAKEN;
    }

    /** All bytes that have ever come. */
    long bytes() {
        return latest.get().bytes;
    }

    /** The last number that was given. */
    long last() {
        return latest.get().last;
    }

    /** Takes all that has come, the oldest first; null if there is nothing. */
    Step take() {
        Step newest = latest.get();
        while (true) {
            if (newest.kind == Kind.TAKEN) {
                return null;
            }
            if (latest.compareAndSet(newest, new Step(Kind.TAKEN, null, 0, newest.last, newest.bytes, null))) {
                break;
            }
            newest = latest.get();
        }
        Step first = newest;
        for (Step before = first.before; before.kind != Kind.TAKEN; before = first.before) {
            first.before = null;
            before.next = first;
            first = before;
        }
        first.before = null;
        return first;
    }
}
