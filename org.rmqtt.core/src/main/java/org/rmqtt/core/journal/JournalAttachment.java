package org.rmqtt.core.journal;

import java.io.IOException;
import java.util.Arrays;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;

/**
 * A plug-in's journal for the time between one bind and the next unbind. The core recognises stale record numbers by the identity of
 * their journal, and a plug-in may offer the same object again after it has lost its content. Thread-safe.
 */
public final class JournalAttachment implements Journal {
    private final Journal journal;
    private final PayloadStore payloads;

    /** The sorted numbers that recovery found; only set while the journal is rewritten from memory. */
    private volatile long[] recovered;

    /** A new identity for the journal. */
    public JournalAttachment(Journal journal) {
        this.journal = journal;
        this.payloads = new PayloadStore(journal);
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

    @Override
    public void recover(Visitor visitor) throws IOException {
        journal.recover(visitor);
    }

    @Override
    public long append(JournalRecord record) {
        return journal.append(record);
    }

    @Override
    public void drop(long number) {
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
        journal.read(numbers, visitor, done);
    }

    @Override
    public boolean hasRoom() {
        return journal.hasRoom();
    }

    @Override
    public String trouble() {
        return journal.trouble();
    }

    @Override
    public void clear() {
        journal.clear();
    }
}
