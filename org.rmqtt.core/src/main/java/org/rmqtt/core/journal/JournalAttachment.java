package org.rmqtt.core.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.env.Environment;

/**
 * A plug-in's journal for the time between one bind and the next unbind. The core recognises stale record numbers by the identity of
 * their journal, and a plug-in may offer the same object again after it has lost its content. Thread-safe.
 */
public final class JournalAttachment implements Journal {
    private final Journal journal;
    private final boolean isOfferedAgain;
    private final PayloadStore payloads;
    private final LongAdder records = new LongAdder();
    private final AtomicLong incompleteReplicas = new AtomicLong();

    /** The sorted numbers that recovery found; only set while the journal is rewritten from memory. */
    private volatile long[] recovered;

    private volatile boolean hasChanged;

    /** Each reader waits for one read at a time, which bounds this list. */
    private final List<Runnable> heldReads = new ArrayList<>();

    private long toleratedLosses = Long.MAX_VALUE;

    /** A new identity for the journal. */
    public JournalAttachment(Environment env, Journal journal) {
        this(env, journal, false);
    }

    /** The same for a journal that may be {@linkplain #isOfferedAgain offered again}. */
    public JournalAttachment(Environment env, Journal journal, boolean isOfferedAgain) {
        this.journal = journal;
        this.isOfferedAgain = isOfferedAgain;
        this.payloads = new PayloadStore(env, journal);
    }

    /** Whether the previous attachment had the same journal. Its server has then lost data, perhaps that of other nodes too. */
    public boolean isOfferedAgain() {
        return isOfferedAgain;
    }

    /** The messages that several inboxes share. */
    public PayloadStore payloads() {
        return payloads;
    }

    /** Whether this attaches the given journal. */
    public boolean wraps(Journal other) {
        return journal == other;
    }

    /** Sets the sorted numbers of the recovered records, or null when they are no longer needed. */
    public void setRecovered(long[] numbers) {
        recovered = numbers;
    }

    /** Whether a record of an earlier attachment is known to be gone from a journal that is being rewritten. */
    public boolean hasLost(long number) {
        long[] numbers = recovered;
        return numbers != null && Arrays.binarySearch(numbers, number) < 0;
    }

    private void changed() {
        if (!hasChanged) {
            hasChanged = true;
        }
    }

    /** Whether anything was appended or dropped since the last call. */
    public boolean takeChanged() {
        boolean result = hasChanged;
        if (result) {
            hasChanged = false;
        }
        return result;
    }

    /** Replaces records by a new one, which does not count as a change. */
    public long replaceQuietly(List<Long> old, JournalRecord record) {
        long number = journal.append(record);
        old.forEach(journal::drop);
        records.add(1 - old.size());
        return number;
    }

    /** Includes the {@link #incompleteReplicas}. */
    @Override
    public long losses() {
        return journal.losses() + incompleteReplicas.get();
    }

    /** A replica has lost records that only an earlier attachment had. That counts as damage, although this journal is intact. */
    public void reportIncompleteReplica() {
        incompleteReplicas.incrementAndGet();
    }

    /** How many of the {@link #losses} the journal itself does not know, so that its next attachment does not count them. */
    public long incompleteReplicas() {
        return incompleteReplicas.get();
    }

    @Override
    public void recover(Visitor visitor) throws IOException {
        journal.recover((number, record) -> {
            records.increment();
            visitor.visit(number, record);
        });
    }

    /** How many records are live. */
    public long records() {
        return Math.max(0, records.sum());
    }

    @Override
    public long indexBytes() {
        return journal.indexBytes();
    }

    @Override
    public long append(JournalRecord record) {
        changed();
        records.increment();
        return journal.append(record);
    }

    @Override
    public void drop(long number) {
        changed();
        records.decrement();
        journal.drop(number);
    }

    @Override
    public void whenKept(Runnable action) {
        journal.whenKept(action);
    }

    @Override
    public void atOnce(Runnable action) {
        journal.atOnce(action);
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        Runnable finish = () -> {
            if (!holds(done)) {
                done.run();
            }
        };
        if (numbers.length == 0) {
            finish.run();
        } else {
            journal.read(numbers, visitor, finish);
        }
    }

    private synchronized boolean holds(Runnable done) {
        return losses() > toleratedLosses && heldReads.add(done);
    }

    /**
     * Once the journal has found more damage than this, reads do not finish: their readers would take the missing records for lost.
     *
     * @return what finishes the reads that are no longer held
     */
    public synchronized List<Runnable> tolerate(long losses) {
        toleratedLosses = losses;
        if (heldReads.isEmpty() || losses() > losses) {
            return List.of();
        }
        List<Runnable> released = List.copyOf(heldReads);
        heldReads.clear();
        return released;
    }

    @Override
    public boolean hasRoom() {
        return journal.hasRoom();
    }

    /** Whether the storage is full or has failed. A journal that only has a write backlog regains room by itself. */
    public boolean isUnwritable() {
        return !hasRoom() && !trouble().isEmpty();
    }

    @Override
    public String trouble() {
        return journal.trouble();
    }

    @Override
    public void clear() {
        records.reset();
        journal.clear();
    }
}
