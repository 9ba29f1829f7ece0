package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.wire.KeptProto;

/** A journal in memory, which writes on a simulated thread whenever somebody waits. */
final class TestDisk implements ResumableJournal {
    private final SimExecutor thread;
    private final Map<Long, byte[]> written = new TreeMap<>();
    private final Map<Long, JournalRecord> appended = new LinkedHashMap<>();
    private final List<Long> dropped = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isCleared;
    private int openGroups;
    private long last;
    private long persisted;

    TestDisk(SimExecutor thread) {
        this.thread = thread;
    }

    @Override
    public void recover(Visitor visitor) {
        new TreeMap<>(written).forEach(visitor::visit);
    }

    @Override
    public long append(JournalRecord record) {
        appended.put(++last, record);
        return last;
    }

    @Override
    public void drop(long number) {
        assertThat(number).as("the number of a dropped record").isBetween(1L, last);
        if (appended.remove(number) == null) {
            dropped.add(number);
        }
    }

    @Override
    public void atOnce(Runnable action) {
        openGroups++;
        action.run();
        openGroups--;
        thread.execute(this::write);
    }

    @Override
    public void whenKept(Runnable action) {
        waiting.add(action);
        thread.execute(this::write);
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        Runnable read = () -> {
            for (long number : numbers) {
                JournalRecord unwritten = appended.get(number);
                byte[] record = unwritten == null ? written.get(number) : unwritten.bytes();
                if (record != null) {
                    visitor.visit(number, record);
                }
            }
            done.run();
        };
        thread.execute(() -> {
            write();
            read.run();
        });
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    @Override
    public void clear() {
        appended.clear();
        dropped.clear();
        isCleared = true;
    }

    private void write() {
        if (openGroups == 0) {
            sync();
            List<Runnable> told = List.copyOf(waiting);
            waiting.clear();
            told.forEach(Runnable::run);
        }
    }

    /** Writes all changes now. */
    void sync() {
        if (isCleared) {
            written.clear();
            isCleared = false;
        }
        persisted = last;
        appended.forEach((number, record) -> written.put(number, record.bytes()));
        appended.clear();
        dropped.forEach(written::remove);
        dropped.clear();
    }

    /** A stalled disk writes and reads nothing. */
    void setStalled(boolean stalled) {
        thread.setStalled(stalled);
    }

    /** What the next process finds after a crash now. */
    TestDisk crash() {
        TestDisk next = new TestDisk(thread);
        next.written.putAll(written);
        next.last = last;
        next.persisted = persisted;
        return next;
    }

    /** Writes all changes, and returns the records. */
    List<KeptProto> records() {
        sync();
        List<KeptProto> records = new ArrayList<>();
        for (byte[] record : written.values()) {
            try {
                records.add(KeptProto.parseFrom(record));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
        return records;
    }

    @Override
    public Handover suspend() {
        write();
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
    public void continueAfter(long number) {
        last = number;
    }
}
