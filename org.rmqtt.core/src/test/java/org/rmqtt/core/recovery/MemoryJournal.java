package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.wire.KeptProto;

/**
 * A journal whose disk is a map. By hand, a test says when it writes; otherwise it writes on the given thread whenever
 * somebody waits. {@link #crash} gives the journal that the next process finds.
 */
public final class MemoryJournal implements ResumableJournal {
    private final Executor thread;
    private final TreeMap<Long, byte[]> disk = new TreeMap<>();
    private final Map<Long, JournalRecord> appended = new LinkedHashMap<>();
    private final List<Long> dropped = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean cleared;
    private boolean room = true;
    private boolean hasBacklog;
    private boolean isLost;
    private long last;
    private long persisted;
    private int held;
    private long losses;

    /** What a crash could have left, and the records that were dropped, since {@link #watch}; both null before. */
    private List<MemoryJournal> moments;

    private List<KeptProto> gone;

    /** One that writes when {@link #write} is called, and reads then, too. */
    public MemoryJournal() {
        this(null);
    }

    /** One that writes by itself, on this thread; {@code Runnable::run} for the thread that asks. */
    public MemoryJournal(Executor thread) {
        this.thread = thread;
    }

    /** One whose disk has these records; {@code thread} as for the constructor. */
    public static MemoryJournal of(Map<Long, byte[]> records, Executor thread) {
        MemoryJournal journal = new MemoryJournal(thread);
        journal.disk.putAll(records);
        journal.last = journal.disk.lastKey();
        return journal;
    }

    @Override
    public void recover(Visitor visitor) {
        synchronized (this) {
            if (isLost) {
                isLost = false;
                clear();
                writeUntold();
                persisted = 0;
            }
        }
        kept().forEach(visitor::visit);
    }

    /** Its server restarts without its data. It neither writes nor reads until the next recovery, which finds nothing. */
    public synchronized void restartEmpty() {
        isLost = true;
    }

    @Override
    public synchronized long append(JournalRecord record) {
        appended.put(++last, record);
        changed();
        return last;
    }

    @Override
    public synchronized void drop(long number) {
        if (number < 1 || number > last) {
            throw new IllegalArgumentException("no record has the number " + number);
        }
        JournalRecord unwritten = appended.remove(number);
        if (unwritten == null) {
            dropped.add(number);
        }
        if (gone != null) {
            gone.add(parse(unwritten == null ? disk.get(number) : unwritten.bytes()));
        }
        changed();
    }

    @Override
    public void atOnce(Runnable action) {
        synchronized (this) {
            held++;
        }
        action.run();
        synchronized (this) {
            held--;
            changed();
        }
        whenKept(() -> {});
    }

    @Override
    public void whenKept(Runnable action) {
        synchronized (this) {
            waiting.add(action);
        }
        if (thread != null) {
            thread.execute(this::write);
        }
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        whenKept(() -> {
            Map<Long, byte[]> records = kept();
            for (long number : numbers) {
                if (records.containsKey(number)) {
                    visitor.visit(number, records.get(number));
                }
            }
            done.run();
        });
    }

    @Override
    public synchronized boolean hasRoom() {
        return room && !hasBacklog && !isLost;
    }

    @Override
    public synchronized String trouble() {
        return room ? "" : "the disk is full";
    }

    /** Whether too much is queued for a disk that works. */
    public synchronized void setBacklog(boolean backlog) {
        hasBacklog = backlog;
    }

    @Override
    public synchronized void clear() {
        appended.clear();
        dropped.clear();
        cleared = true;
    }

    /** Writes what there is and calls back who waits for it; nothing while there is no room. */
    public void write() {
        List<Runnable> told;
        synchronized (this) {
            if (!room || isLost || held > 0) {
                return;
            }
            writeUntold();
            told = List.copyOf(waiting);
            waiting.clear();
        }
        told.forEach(Runnable::run);
    }

    /** Writes what there is and tells nobody: what a crash in the moment after a write leaves. */
    public synchronized void writeUntold() {
        if (cleared) {
            disk.clear();
            cleared = false;
        }
        persisted = last;
        appended.forEach((number, record) -> disk.put(number, record.bytes()));
        appended.clear();
        dropped.forEach(disk::remove);
        dropped.clear();
    }

    /** The same when the write has come between the last records and the end of those whose places they take. */
    public synchronized void writeWithoutDrops() {
        dropped.clear();
        writeUntold();
    }

    /** Counts a damaged record. */
    public synchronized void reportLoss() {
        losses++;
    }

    @Override
    public synchronized long losses() {
        return losses;
    }

    /** Whether there is room on the disk from now on. */
    public synchronized void setRoom(boolean room) {
        this.room = room;
    }

    /** What the next process finds after a crash now: all until the last write. This one goes on, if it is used, alone. */
    public synchronized MemoryJournal crash() {
        MemoryJournal next = new MemoryJournal(thread);
        next.disk.putAll(disk);
        next.last = last;
        next.persisted = persisted;
        return next;
    }

    /** From now on it writes after every change, and remembers each moment. */
    public synchronized void watch() {
        moments = new ArrayList<>();
        gone = new ArrayList<>();
        changed();
    }

    private void changed() {
        if (moments != null && held == 0) {
            writeUntold();
            moments.add(crash());
        }
    }

    /** What the next process finds, for each moment since {@link #watch}. */
    public synchronized List<MemoryJournal> moments() {
        return List.copyOf(moments);
    }

    /** Whether such a record has been dropped since {@link #watch}, and that is written. */
    public synchronized boolean hasDropped(Predicate<KeptProto> kind) {
        return held == 0 && gone.stream().anyMatch(kind);
    }

    /** What a record says. */
    public static KeptProto parse(byte[] record) {
        try {
            return KeptProto.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What is on the disk, by number. */
    public synchronized Map<Long, byte[]> kept() {
        return new TreeMap<>(disk);
    }

    @Override
    public Handover suspend() {
        write();
        return unwritten();
    }

    private synchronized Handover unwritten() {
        Handover rest = new Handover(
                new Position("memory", persisted), new TreeMap<>(appended), List.copyOf(dropped), List.copyOf(waiting));
        appended.clear();
        dropped.clear();
        waiting.clear();
        return rest;
    }

    @Override
    public Position recoveredPosition() {
        return new Position("memory", persisted);
    }

    @Override
    public synchronized void continueAfter(long number) {
        last = number;
    }
}
