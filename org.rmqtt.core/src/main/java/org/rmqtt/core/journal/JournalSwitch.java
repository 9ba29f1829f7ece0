package org.rmqtt.core.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.StampedLock;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.api.journal.ResumableJournal.Handover;
import org.rmqtt.api.journal.ResumableJournal.Position;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.core.env.Environment;

/**
 * A journal that outlives its plug-in. It passes changes to the plug-in's journal, or to a {@link JournalBuffer} while that is absent, so
 * record numbers stay valid and nothing has to be rewritten. Thread-safe; one thread at a time switches it.
 */
public final class JournalSwitch implements Journal {
    /** The numbers of one write must fit into the offsets of one segment. */
    private static final long MAX_REPLAYED_NUMBERS = Integer.MAX_VALUE;

    private final Environment env;
    /** Changes share it, and a switch holds it exclusively. */
    private final StampedLock lock = new StampedLock();
    /** The reads that have not finished, one for each reader at most. Guarded by itself. */
    private final Set<Read> reads = new LinkedHashSet<>();

    private volatile Journal target;
    /** The last record that the suspended journal was given. */
    private long marker;
    /** Null unless a resumable journal is suspended. */
    private @Nullable Position persisted;

    /** Without a journal it starts suspended. */
    JournalSwitch(Environment env, @Nullable Journal journal) {
        this.env = env;
        this.target = journal == null ? new JournalBuffer(env, 0, 0) : journal;
    }

    /** Whether changes go to this journal. */
    @SuppressWarnings("ReferenceEquality")
    public boolean uses(Journal journal) {
        return target == journal;
    }

    /** The plug-in's journal if it times its disk. */
    public @Nullable TimedStore timed() {
        return target instanceof TimedStore store ? store : null;
    }

    /** Whether the plug-in's journal is absent. */
    public boolean isSuspended() {
        return target instanceof JournalBuffer;
    }

    /** Whether changes are confirmed although the journal is absent. */
    public boolean isMemoryOnly() {
        return target instanceof JournalBuffer buffer && buffer.isMemoryOnly();
    }

    /** Sets that; the journal must be suspended. */
    public void setMemoryOnly(boolean memoryOnly) {
        buffer().setMemoryOnly(memoryOnly);
    }

    /** Publishers that still wait for a suspended journal are rejected after this time. */
    public void setGrace(long seconds) {
        if (target instanceof JournalBuffer buffer) {
            buffer.setGrace(seconds);
        }
    }

    private JournalBuffer buffer() {
        return (JournalBuffer) target;
    }

    /** Gives the journal a last record, by which it is recognized, and buffers all later changes. Blocks while it writes. */
    public void suspend(JournalRecord lastRecord) {
        Journal leaving = target;
        exclusively(() -> {
            marker = leaving.append(lastRecord);
            target = new JournalBuffer(env, marker, leaving.losses());
        });
        if (leaving instanceof ResumableJournal resumable) {
            Handover handover = resumable.suspend();
            persisted = handover.persisted();
            buffer().prepend(handover);
        }
    }

    /**
     * Continues with a recovered journal, if that has exactly what the suspended one had persisted.
     *
     * @param numbers the sorted numbers of its records
     * @param endsWithMarker whether its newest record is one that {@link #suspend} was given
     * @return false if it has something else
     */
    public boolean resume(Journal offered, LongList numbers, boolean endsWithMarker) {
        Position left = persisted;
        JournalBuffer buffer = buffer();
        if (left == null || !(offered instanceof ResumableJournal journal)) {
            return false;
        }
        Position found = journal.recoveredPosition();
        boolean isComplete = left.number() >= marker
                ? endsWithMarker && numbers.get(numbers.size() - 1) == marker
                : found.storage().equals(left.storage()) && found.number() >= left.number() && found.number() <= marker;
        if (!isComplete || journal.losses() != buffer.losses() || buffer.lastNumber() - marker > MAX_REPLAYED_NUMBERS) {
            return false;
        }
        long[] unconfirmed = numbers.stream(numbers.ceiling(left.number() + 1), numbers.size())
                .toArray();
        buffer.drop(marker);
        List<Read> interrupted = new ArrayList<>();
        journal.atOnce(() -> exclusively(() -> {
            buffer.replay(journal, unconfirmed);
            interrupted.addAll(takeReads());
            target = journal;
        }));
        persisted = null;
        interrupted.forEach(each -> read(each.remaining(), each.visitor, each.done));
        return true;
    }

    /** Another journal has replaced the suspended one, and confirms its changes. Returns what finishes the reads, without records. */
    List<Runnable> retire(Journal successor) {
        buffer().retire(successor);
        return takeReads().stream().map(each -> each.done).toList();
    }

    /** It does not queue for the lock: that would block a change that is nested in {@link #atOnce}. */
    private void exclusively(Runnable action) {
        long stamp = lock.tryWriteLock();
        for (; stamp == 0; stamp = lock.tryWriteLock()) {
            Thread.onSpinWait();
        }
        try {
            action.run();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private void shared(Runnable action) {
        long stamp = lock.readLock();
        try {
            action.run();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public long append(JournalRecord record) {
        long stamp = lock.readLock();
        try {
            return target.append(record);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public void drop(long number) {
        long stamp = lock.readLock();
        try {
            target.drop(number);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public void whenKept(Runnable action) {
        shared(() -> target.whenKept(action));
    }

    @Override
    public void atOnce(Runnable action) {
        shared(() -> target.atOnce(action));
    }

    @Override
    public void clear() {
        shared(() -> target.clear());
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        Read read = new Read(numbers, visitor, done);
        shared(() -> {
            synchronized (reads) {
                reads.add(read);
            }
            if (!isSuspended()) {
                target.read(numbers, read, read::finish);
            }
        });
    }

    private List<Read> takeReads() {
        synchronized (reads) {
            List<Read> all = List.copyOf(reads);
            reads.clear();
            return all;
        }
    }

    /** A journal that stops may leave out records that it has, so an incomplete read continues when it is back. */
    private final class Read implements Visitor {
        private final long[] numbers;
        private final Visitor visitor;
        private final Runnable done;
        /** The index behind the last record that was visited. */
        private volatile int next;

        Read(long[] numbers, Visitor visitor, Runnable done) {
            this.numbers = numbers;
            this.visitor = visitor;
            this.done = done;
        }

        @Override
        public void visit(long number, byte[] record) {
            int index = next;
            while (numbers[index] != number) {
                index++;
            }
            next = index + 1;
            visitor.visit(number, record);
        }

        long[] remaining() {
            return Arrays.copyOfRange(numbers, next, numbers.length);
        }

        void finish() {
            synchronized (reads) {
                if (isSuspended() || !reads.remove(this)) {
                    return;
                }
            }
            done.run();
        }
    }

    @Override
    public void recover(Visitor visitor) throws IOException {
        target.recover(visitor);
    }

    @Override
    public boolean hasRoom() {
        return target.hasRoom();
    }

    @Override
    public String trouble() {
        return target.trouble();
    }

    @Override
    public long losses() {
        return target.losses();
    }

    @Override
    public long restoredMillis() {
        return target.restoredMillis();
    }

    @Override
    public long indexBytes() {
        return target.indexBytes();
    }

    @Override
    public long usedBytes() {
        return target.usedBytes();
    }

    @Override
    public long limitBytes() {
        return target.limitBytes();
    }

    @Override
    public long quotaBytes() {
        return target.quotaBytes();
    }

    @Override
    public long reclaimableBytes() {
        return target.reclaimableBytes();
    }
}
