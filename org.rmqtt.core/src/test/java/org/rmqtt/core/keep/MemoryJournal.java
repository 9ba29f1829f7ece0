package org.rmqtt.core.keep;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;

/**
 * A journal whose disk is a map. By hand, a test says when it writes; otherwise it writes on the given thread whenever
 * somebody waits. {@link #crash} gives the journal that the next process finds.
 */
public final class MemoryJournal implements Journal {
    private final Executor thread;
    private final TreeMap<Long, byte[]> disk = new TreeMap<>();
    private final Map<Long, JournalRecord> appended = new LinkedHashMap<>();
    private final List<Long> dropped = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean cleared;
    private boolean room = true;
    private long last;
    private int held;

    /** One that writes when {@link #write} is called, and reads then, too. */
    public MemoryJournal() {
        this(null);
    }

    /** One that writes by itself, on this thread; {@code Runnable::run} for the thread that asks. */
    public MemoryJournal(Executor thread) {
        this.thread = thread;
    }

    @Override
    public void recover(Visitor visitor) {
        kept().forEach(visitor::visit);
    }

    @Override
    public synchronized long append(JournalRecord record) {
        appended.put(++last, record);
        return last;
    }

    @Override
    public synchronized void drop(long number) {
        if (number < 1 || number > last) {
            throw new IllegalArgumentException("no record has the number " + number);
        }
        if (appended.remove(number) == null) {
            dropped.add(number);
        }
    }

    @Override
    public void atOnce(Runnable action) {
        synchronized (this) {
            held++;
        }
        action.run();
        synchronized (this) {
            held--;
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
        return room;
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
            if (!room || held > 0) {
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

    /** Whether there is room on the disk from now on. */
    public synchronized void setRoom(boolean room) {
        this.room = room;
    }

    /** What the next process finds after a crash now: all until the last write. This one goes on, if it is used, alone. */
    public synchronized MemoryJournal crash() {
        MemoryJournal next = new MemoryJournal(thread);
        next.disk.putAll(disk);
        next.last = last;
        return next;
    }

    /** What is on the disk, by number. */
    public synchronized Map<Long, byte[]> kept() {
        return new TreeMap<>(disk);
    }
}
