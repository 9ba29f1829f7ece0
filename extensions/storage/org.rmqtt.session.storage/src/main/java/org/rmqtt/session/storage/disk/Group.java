package org.rmqtt.session.storage.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rmqtt.api.journal.JournalRecord;

/**
 * What goes to the disk together: records that nobody has dropped yet, drops of records that are there already, and who is to
 * be told. Confined to the lock of {@link DiskJournal}; while it is being written nobody changes it.
 */
final class Group {
    /** Nothing; it never changes. */
    static final Group NONE = new Group();

    private static final int LEAST_ROOM = 64;

    private long[] numbers = new long[LEAST_ROOM];
    private JournalRecord[] records = new JournalRecord[LEAST_ROOM];

    /** Places in use, those of dropped records included. */
    private int end;

    private int count;

    /** What the records count against the bound of what is not written. */
    private long bytes;

    private final Drops drops = new Drops();
    private final List<Runnable> calls = new ArrayList<>();

    /** The last number that had been given by then. */
    private long last;

    /** A group of nothing. */
    static Group empty(long last) {
        Group group = new Group();
        group.last = last;
        return group;
    }

    /** Takes the steps in their order; gives the bytes that nobody needs any more. */
    long take(Intake.Step first) {
        long released = 0;
        for (Intake.Step step = first; step != null; step = step.next) {
            last = step.last;
            switch (step.kind) {
                case APPEND -> add(step.last, (JournalRecord) step.subject);
                case DROP -> {
                    boolean isKnown = step.dropped > 0 && step.dropped <= step.last;
                    released += Intake.cost() + (isKnown ? drop(step.dropped) : 0);
                }
                case CLEAR -> {
                    released += Intake.cost() + bytes;
                    forgetRecords();
                    drops.addAllTo(step.last);
                }
                case CALL -> {
                    released += Intake.cost();
                    calls.add((Runnable) step.subject);
                }
                case TAKEN -> throw new IllegalStateException("the step was already consumed");
            }
        }
        return released;
    }

    /** Adds a record with a number above those before. */
    void add(long number, byte[] record) {
        last = number;
        add(number, new JournalRecord() {
            @Override
            public byte[] bytes() {
                return record;
            }

            @Override
            public int weight() {
                return record.length;
            }
        });
    }

    private void add(long number, JournalRecord record) {
        if (end == numbers.length) {
            makeRoom();
        }
        numbers[end] = number;
        records[end] = record;
        end++;
        count++;
        bytes += Intake.cost(record);
    }

    /** Closes the gaps that dropped records have left if that is worth it, or takes more memory. */
    private void makeRoom() {
        int kept = 0;
        for (int i = 0; i < end; i++) {
            if (records[i] != null) {
                numbers[kept] = numbers[i];
                records[kept++] = records[i];
            }
        }
        Arrays.fill(records, kept, end, null);
        end = kept;
        if (kept > numbers.length / 2) {
            numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            records = Arrays.copyOf(records, numbers.length);
        }
    }

    /** Gives the bytes of the record if it is here: then nobody ever writes it. */
    private long drop(long number) {
        int place = place(number);
        if (place < 0 || records[place] == null) {
            drops.add(number);
            return 0;
        }
        long released = Intake.cost(records[place]);
        records[place] = null;
        count--;
        bytes -= released;
        return released;
    }

    /** Numbers have no gaps most of the time, so the place is guessed first. */
    private int place(long number) {
        if (end == 0 || number < numbers[0]) {
            return -1;
        }
        long guess = number - numbers[0];
        return guess < end && numbers[(int) guess] == number
                ? (int) guess
                : Arrays.binarySearch(numbers, 0, end, number);
    }

    private void forgetRecords() {
        Arrays.fill(records, 0, end, null);
        end = 0;
        count = 0;
        bytes = 0;
    }

    /** Adds what has come after this group, which could not be written; gives the bytes that nobody needs any more. */
    long add(Group later) {
        long released = 0;
        if (later.drops.allTo() > 0) {
            released += bytes;
            forgetRecords();
        }
        for (int i = 0; i < end; i++) {
            if (records[i] != null && later.drops.has(numbers[i])) {
                // it may be on the disk in part, but such a part does not count
                released += drop(numbers[i]);
            }
        }
        drops.add(later.drops);
        for (int i = 0; i < later.end; i++) {
            if (later.records[i] != null) {
                add(later.numbers[i], later.records[i]);
            }
        }
        calls.addAll(later.calls);
        last = Math.max(last, later.last);
        return released;
    }

    /** How many records. */
    int count() {
        return count;
    }

    /** Whether there is anything for the disk. */
    boolean hasChanges() {
        return count > 0 || !drops.isEmpty();
    }

    /** Whether somebody waits for it. */
    boolean isAwaited() {
        return !calls.isEmpty();
    }

    /** The record with a number; null if it is not here. */
    JournalRecord find(long number) {
        int place = place(number);
        return place < 0 ? null : records[place];
    }

    /** A number that is not above any of the records. */
    long first() {
        return end > 0 ? numbers[0] : last + 1;
    }

    /** The places of {@link #number} and {@link #record}. */
    int end() {
        return end;
    }

    long number(int place) {
        return numbers[place];
    }

    /** Null if it was dropped. */
    JournalRecord record(int place) {
        return records[place];
    }

    Drops drops() {
        return drops;
    }

    List<Runnable> calls() {
        return calls;
    }

    long last() {
        return last;
    }

    long bytes() {
        return bytes;
    }
}
