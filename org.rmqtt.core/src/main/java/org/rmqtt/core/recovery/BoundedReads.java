package org.rmqtt.core.recovery;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;

/**
 * A journal that returns records until their total size reaches an allowance, and leaves out the rest. An inbox does not know how much of
 * its in-flight window was sent, so the windows of all sessions may exceed the heap. A message that is left out stays in the journal, and
 * is sent from there under its stored packet identifier. Thread-safe.
 */
final class BoundedReads implements Journal {

    private final Journal journal;
    private final AtomicLong bytesLeft;

    BoundedReads(Journal journal, long allowance) {
        this.journal = journal;
        this.bytesLeft = new AtomicLong(allowance);
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        if (bytesLeft.get() <= 0) {
            done.run();
            return;
        }
        journal.read(
                numbers,
                (number, record) -> {
                    if (bytesLeft.getAndAdd(-record.length) > 0) {
                        visitor.visit(number, record);
                    }
                },
                done);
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
    public boolean hasRoom() {
        return journal.hasRoom();
    }

    @Override
    public void clear() {
        journal.clear();
    }
}
