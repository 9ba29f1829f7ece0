package org.rmqtt.core.inbox;

import static org.rmqtt.core.inbox.RecordChunk.MAX_ROWS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The records of one inbox, sorted by number. One that is only in the journal takes half a byte if the inbox is written at a steady
 * share of the journal, and two or three bytes among thousands of others. Not thread-safe.
 */
final class RecordTable {
    /** No record has this number. */
    static final long NONE = Long.MAX_VALUE;

    private static final int SHRINKS_ABOVE = 16;

    /** No chunk is empty. */
    private final List<RecordChunk> chunks = new ArrayList<>(1);

    /** The chunk that was used last; most accesses are sequential. */
    private int recentChunk;

    private int size;
    private int absent;

    /** No lower number is absent. */
    private long absentFrom = NONE;

    private long heapBytes;

    int size() {
        return size;
    }

    /** How many records are of the kind {@link RecordKind#ABSENT}. */
    int absent() {
        return absent;
    }

    /** The heap of the table, without the records that are in memory. */
    long heapBytes() {
        return heapBytes;
    }

    /** Subtracts a chunk from the totals before it changes (-1), or adds it afterwards (1). */
    private void count(RecordChunk chunk, int sign) {
        size += sign * chunk.live();
        absent += sign * chunk.absent();
        heapBytes += (long) sign * chunk.heapBytes();
    }

    /** The highest number; 0 if there is no record. */
    long lastNumber() {
        return chunks.isEmpty() ? 0 : chunks.getLast().lastNumber();
    }

    /** Adds a record with a number above {@link #lastNumber}. */
    void add(RecordRef record) {
        RecordChunk last = chunks.isEmpty() ? null : chunks.getLast();
        if (last != null) {
            count(last, -1);
        }

        if (last == null || endsBefore(last, record.number())) {
            if (last != null) {
                last.seal();
                count(last, 1);
            }
            last = new RecordChunk(record.number());
            chunks.add(last);
        } else if (last.rows() == MAX_ROWS) {
            last = last.repacked();
            chunks.set(chunks.size() - 1, last);
        }

        last.add(record);
        count(last, 1);
        noteAbsent(record);
    }

    /** Dense chunks end at the same numbers in every table, so that {@link #inherit} can move them whole. */
    private static boolean endsBefore(RecordChunk chunk, long number) {
        return (chunk.rows() == MAX_ROWS && chunk.live() > MAX_ROWS / 2)
                || (number - chunk.base < 2L * chunk.live() && number / MAX_ROWS != chunk.lastNumber() / MAX_ROWS);
    }

    private void noteAbsent(RecordRef record) {
        if (record.kind() == RecordKind.ABSENT) {
            absentFrom = Math.min(absentFrom, record.number());
        }
    }

    /** The last chunk whose base is not above a number, or else the first one. */
    private int chunkOf(long number) {
        int low = 0;
        int high = chunks.size() - 1;
        int recent = recentChunk;
        if (recent < high && chunks.get(recent).base <= number && number < chunks.get(recent + 1).base) {
            return recent;
        }

        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (chunks.get(middle).base <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        recentChunk = low;
        return low;
    }

    /** The first record whose number is not less than this one, or null. */
    RecordRef ceiling(long number) {
        for (int c = chunkOf(number); c < chunks.size(); c++) {
            RecordChunk chunk = chunks.get(c);
            for (int row = chunk.ceiling(number); row < chunk.rows(); row++) {
                if (chunk.isLive(row)) {
                    return chunk.get(row);
                }
            }
        }
        return null;
    }

    /** The record with a number, or null. */
    RecordRef get(long number) {
        RecordChunk chunk = chunks.isEmpty() ? null : chunks.get(chunkOf(number));
        int row = chunk == null ? -1 : chunk.rowOf(number);
        return row < 0 ? null : chunk.get(row);
    }

    /** Replaces a record that exists. */
    void replace(RecordRef record) {
        RecordChunk chunk = chunks.get(chunkOf(record.number()));
        count(chunk, -1);
        chunk.set(chunk.rowOf(record.number()), record);
        count(chunk, 1);
        noteAbsent(record);
    }

    /** Removes and returns a record; null if it does not exist. */
    RecordRef remove(long number) {
        int c = chunkOf(number);
        RecordChunk chunk = chunks.isEmpty() ? null : chunks.get(c);
        int row = chunk == null ? -1 : chunk.rowOf(number);
        if (row < 0) {
            return null;
        }

        RecordRef removed = chunk.get(row);
        count(chunk, -1);
        chunk.remove(row);
        if (chunk.live() == 0) {
            chunks.remove(c);
            return removed;
        }

        if (chunk.rows() > SHRINKS_ABOVE && chunk.live() < chunk.rows() / 4) {
            chunk = chunk.repacked();
            chunks.set(c, chunk);
        }
        count(chunk, 1);
        return removed;
    }

    /** Removes the absent entries that fill whole chunks, which are most of them. */
    void removeAbsentChunks() {
        if (absent > 0) {
            chunks.stream().filter(RecordTable::isAbsent).forEach(chunk -> count(chunk, -1));
            chunks.removeIf(RecordTable::isAbsent);
        }
    }

    private static boolean isAbsent(RecordChunk chunk) {
        return chunk.absent() == chunk.live();
    }

    /** The lowest number from this one on whose record is of a kind, or {@link #NONE}. */
    long next(RecordKind kind, long number) {
        if (kind != RecordKind.ABSENT || number > absentFrom) {
            return find(kind, number);
        }
        absentFrom = absent == 0 ? NONE : find(kind, absentFrom);
        return absentFrom;
    }

    private long find(RecordKind kind, long number) {
        for (int c = chunkOf(number); c < chunks.size(); c++) {
            RecordChunk chunk = chunks.get(c);
            for (int row = chunk.mayHave(kind) ? chunk.ceiling(number) : MAX_ROWS; row < chunk.rows(); row++) {
                if (chunk.isOfKind(row, kind)) {
                    return chunk.number(row);
                }
            }
        }
        return NONE;
    }

    /** Adds the numbers of at most so many absent entries between two numbers; returns how many. */
    int collect(long first, long last, int max, NumberRuns into) {
        int count = 0;
        for (int c = chunkOf(first); c < chunks.size() && count < max && chunks.get(c).base <= last; c++) {
            RecordChunk chunk = chunks.get(c);
            if (isAbsent(chunk) && chunk.isDense()) {
                count += addRange(chunk, first, last, max - count, into);
                continue;
            }
            for (int row = chunk.ceiling(first); row < chunk.rows() && count < max; row++) {
                if (chunk.isOfKind(row, RecordKind.ABSENT) && chunk.number(row) <= last) {
                    into.add(chunk.number(row));
                    count++;
                }
            }
        }
        return count;
    }

    /** Adds at most so many numbers of a dense chunk between two numbers; returns how many. */
    private static int addRange(RecordChunk chunk, long first, long last, int max, NumberRuns into) {
        long from = Math.max(first, chunk.firstNumber());
        int count = Math.clamp(Math.min(last, chunk.lastNumber()) - from + 1, 0, max);
        if (count > 0) {
            into.add(from, count);
        }
        return count;
    }

    /** The numbers of at most so many records from a number on, up to the first one that a range does not cover. */
    NumberRuns covered(long first, BacklogRange range, int max) {
        NumberRuns runs = new NumberRuns();
        int count = 0;
        for (int c = chunkOf(first); c < chunks.size() && count < max; c++) {
            RecordChunk chunk = chunks.get(c);
            if (chunk.isDense() && isCovered(chunk, range)) {
                count += addRange(chunk, first, NONE, max - count, runs);
                continue;
            }
            for (int row = chunk.ceiling(first); row < chunk.rows(); row++) {
                if (!chunk.isLive(row)) {
                    continue;
                }
                if (count++ == max || !range.covers(chunk.number(row), chunk.kind(row))) {
                    return runs;
                }
                runs.add(chunk.number(row));
            }
        }
        return runs;
    }

    private static boolean isCovered(RecordChunk chunk, BacklogRange range) {
        return isAbsent(chunk)
                || (chunk.available() == chunk.live()
                        && range.covers(chunk.firstNumber(), RecordKind.ENTRY)
                        && range.covers(chunk.lastNumber(), RecordKind.ENTRY));
    }

    /** Moves the entries that are absent here out of another table, up to a number; returns their range. */
    BacklogRange inherit(RecordTable old, long upTo) {
        long first = NONE;
        long last = 0;
        // backwards, because removing the last chunks of the other table moves no others
        for (int c = chunks.size() - 1; c >= 0; c--) {
            RecordChunk chunk = chunks.get(c);
            RecordRef candidate = chunk.absent() == 0 ? null : old.ceiling(chunk.firstNumber());
            if (candidate == null || candidate.number() > Math.min(upTo, chunk.lastNumber())) {
                continue;
            }
            if (chunk.lastNumber() <= upTo && inheritChunk(c, old)) {
                first = chunk.firstNumber();
                last = Math.max(last, chunk.lastNumber());
                continue;
            }

            for (int row = chunk.rows() - 1; row >= 0; row--) {
                long number = chunk.number(row);
                RecordRef record = number <= upTo && chunk.isOfKind(row, RecordKind.ABSENT) ? old.get(number) : null;
                if (record != null && record.isAvailableEntry()) {
                    replace(old.remove(number));
                    first = number;
                    last = Math.max(last, number);
                }
            }
        }
        return new BacklogRange(first, last);
    }

    /** Replaces a chunk of absent entries by one of another table that has exactly these; false if there is none. */
    private boolean inheritChunk(int c, RecordTable old) {
        RecordChunk chunk = chunks.get(c);
        int index = old.chunkOf(chunk.firstNumber());
        RecordChunk from = old.chunks.get(index);
        if (!isAbsent(chunk)
                || from.available() < from.live()
                || (c > 0 && from.base <= chunks.get(c - 1).lastNumber())
                || !from.hasSameNumbers(chunk)) {
            return false;
        }

        old.count(old.chunks.remove(index), -1);
        count(chunks.set(c, from), -1);
        count(from, 1);
        return true;
    }

    /** A table with the records of both; of two with one number, it has the one of this table. */
    RecordTable union(RecordTable other) {
        if (other.size == 0) {
            return this;
        }

        RecordTable both = new RecordTable();
        RecordRef mine = ceiling(1);
        RecordRef theirs = other.ceiling(1);
        while (mine != null || theirs != null) {
            RecordRef next = theirs == null || (mine != null && mine.number() <= theirs.number()) ? mine : theirs;
            both.add(next);
            mine = mine != null && mine.number() == next.number() ? ceiling(next.number() + 1) : mine;
            theirs = theirs != null && theirs.number() == next.number() ? other.ceiling(next.number() + 1) : theirs;
        }
        return both;
    }

    /** Visits the records that are in memory, in order; the visitor may replace and remove them. */
    void forEachLoaded(Consumer<RecordRef> visitor) {
        List<RecordRef> loaded = new ArrayList<>();
        for (RecordChunk chunk : chunks) {
            for (int row = 0; row < chunk.rows() && chunk.inMemory() > 0; row++) {
                if (chunk.content(row) != null) {
                    loaded.add(chunk.get(row));
                }
            }
        }
        loaded.forEach(visitor);
    }

    /** Visits all records in order; the visitor may replace and remove them. */
    void forEach(Consumer<RecordRef> visitor) {
        for (RecordRef next = ceiling(1); next != null; next = ceiling(next.number() + 1)) {
            visitor.accept(next);
        }
    }
}
