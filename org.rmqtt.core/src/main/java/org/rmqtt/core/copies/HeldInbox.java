package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;

/**
 * The records of an inbox that a node keeps for its primary: 16 bytes for each if they are in a journal. Not thread-safe.
 *
 * <p>All records of one copy have a <em>set</em> in common. A copy that is replaced as a whole begins another set, which counts
 * when it is complete: a crash leaves the old one or the new one.
 */
final class HeldInbox {
    /** The set of an inbox that was empty when its session began: it is complete from the beginning. */
    static final long FIRST_SET = 0;

    private static final int FIRST_SIZE = 4;

    /** Null until this node follows the shared state, if an earlier process has kept the inbox. */
    String clientId;

    final long id;
    final long set;
    long term;

    /** The record that says that the set is complete; 0 if it need not. */
    long mark;

    private long[] numbers = new long[FIRST_SIZE];
    private long[] own = new long[FIRST_SIZE];

    /** Null as long as all records are in a journal. */
    private byte[][] bytes;

    private int from;
    private int end;
    private int holes;
    private int removals;

    /** One record: a number in the journal, or bytes. */
    record Entry(long number, long own, byte[] bytes) {}

    HeldInbox(String clientId, long id, long set, long term) {
        this.clientId = clientId;
        this.id = id;
        this.set = set;
        this.term = term;
    }

    static long newSet() {
        return ThreadLocalRandom.current().nextLong() | 1;
    }

    int size() {
        return end - from - holes;
    }

    /** How many records were taken out. */
    int removed() {
        return removals;
    }

    /** Adds a record with a number above those that are there. */
    void add(long number, long itsOwn, byte[] itsBytes) {
        if (end == numbers.length) {
            pack();
        }
        numbers[end] = number;
        own[end] = itsOwn;
        if (itsBytes != null) {
            bytes = bytes == null ? new byte[numbers.length][] : bytes;
            bytes[end] = itsBytes;
        }
        end++;
    }

    /** Takes out a record; null if it is not there. */
    Entry remove(long number) {
        int i = Arrays.binarySearch(numbers, from, end, number);
        if (i < 0 || isHole(i)) {
            return null;
        }
        Entry removed = entry(i);
        own[i] = 0;
        if (bytes != null) {
            bytes[i] = null;
        }
        holes++;
        removals++;
        while (from < end && isHole(from)) {
            from++;
            holes--;
        }
        // the next primary goes on behind the last record that is left, with numbers that may have been here before
        while (from < end && isHole(end - 1)) {
            end--;
            holes--;
        }
        return removed;
    }

    private boolean isHole(int i) {
        return own[i] == 0 && (bytes == null || bytes[i] == null);
    }

    private Entry entry(int i) {
        return new Entry(numbers[i], own[i], bytes == null ? null : bytes[i]);
    }

    private void pack() {
        int live = size();
        int length = Math.max(FIRST_SIZE, live * 2);
        long[] newNumbers = new long[length];
        long[] newOwn = new long[length];
        byte[][] newBytes = bytes == null ? null : new byte[length][];
        int to = 0;
        for (int i = from; i < end; i++) {
            if (!isHole(i)) {
                newNumbers[to] = numbers[i];
                newOwn[to] = own[i];
                if (newBytes != null) {
                    newBytes[to] = bytes[i];
                }
                to++;
            }
        }
        numbers = newNumbers;
        own = newOwn;
        bytes = newBytes;
        from = 0;
        end = to;
        holes = 0;
    }

    /** Names the records of the journal that has gone which are not in memory. */
    void stay(LongConsumer records) {
        for (int i = from; i < end; i++) {
            if (own[i] != 0) {
                records.accept(own[i]);
            }
        }
        if (mark != 0) {
            records.accept(mark);
        }
    }

    /** The same with what is in memory in a journal. */
    HeldInbox writtenTo(Journal journal, boolean isWhole) {
        if (bytes == null && size() > 0) {
            return this;
        }
        HeldInbox written = new HeldInbox(clientId, id, set, term);

        for (Entry entry : entries()) {
            byte[] content = entry.bytes();
            long itsOwn = content == null
                    ? entry.own()
                    : journal.append(new OwnRecord(id, entry.number(), set, () -> content));
            written.add(entry.number(), itsOwn, null);
        }
        written.mark = mark != 0 || set == FIRST_SET || !isWhole ? mark : journal.append(OwnRecord.mark(id, set));
        return written;
    }

    /** The same without a journal, of which these records were read. */
    HeldInbox inMemory(Map<Long, ByteString> read) {
        HeldInbox held = new HeldInbox(clientId, id, set, term);

        for (Entry entry : entries()) {
            ByteString content = entry.bytes() == null ? read.get(entry.own()) : null;
            if (entry.bytes() != null || content != null) {
                held.add(entry.number(), 0, content == null ? entry.bytes() : content.toByteArray());
            }
        }
        return held;
    }

    /** All records, the oldest first. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>(size());
        for (int i = from; i < end; i++) {
            if (!isHole(i)) {
                entries.add(entry(i));
            }
        }
        return entries;
    }
}
