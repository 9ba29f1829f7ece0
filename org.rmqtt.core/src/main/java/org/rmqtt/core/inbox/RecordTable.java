package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.Payload;

/**
 * The records of one inbox, sorted by number: 13 bytes for each record that is only in the journal. It grows in chunks, because
 * copying an array of millions would pause all clients of a loop. Not thread-safe.
 */
final class RecordTable {
    /** No record has this number. */
    static final long NONE = Long.MAX_VALUE;

    private static final RecordKind[] KINDS = RecordKind.values();
    private static final int MIN_CAPACITY = 2;
    private static final int MAX_CAPACITY = 4096;
    private static final int SHRINKS_ABOVE = 16;
    private static final long REMOVED = -1;

    /** No chunk is empty, and none ends with a removed record. */
    private final List<Chunk> chunks = new ArrayList<>(1);

    private int size;

    private static final class Chunk {
        final long base;
        int[] offsets = new int[MIN_CAPACITY];
        long[] locations = new long[MIN_CAPACITY];
        byte[] kinds = new byte[MIN_CAPACITY];

        // null while no record needs them
        JournalRecord[] contents;
        Payload[] payloads;

        int end;
        int live;
        int inMemory;
        int absent;

        Chunk(long base) {
            this.base = base;
        }

        /** The first index whose number is not less than this one. */
        int ceiling(long number) {
            long offset = Math.max(0, number - base);
            if (offset > offsets[end - 1]) {
                return end;
            }
            long guess = offset - offsets[0];
            if (guess >= 0 && guess < end && offsets[(int) guess] == offset) {
                return (int) guess;
            }
            int found = Arrays.binarySearch(offsets, 0, end, (int) offset);
            return found < 0 ? -found - 1 : found;
        }

        RecordRef get(int i) {
            return new RecordRef(
                    base + offsets[i],
                    locations[i],
                    payloads == null ? null : payloads[i],
                    contents == null ? null : contents[i],
                    kind(i));
        }

        long number(int i) {
            return base + offsets[i];
        }

        RecordKind kind(int i) {
            return KINDS[kinds[i]];
        }

        void set(int i, RecordRef record) {
            set(i, record.location(), record.payload(), record.content(), record.kind());
        }

        void clear(int i) {
            set(i, REMOVED, null, null, RecordKind.OTHER);
            live--;
        }

        /** Lets the chunk end with a live record. */
        void trim() {
            while (end > 0 && locations[end - 1] == REMOVED) {
                end--;
            }
        }

        private void set(int i, long location, Payload payload, JournalRecord content, RecordKind kind) {
            locations[i] = location;
            absent += (kind == RecordKind.ABSENT ? 1 : 0) - (kind(i) == RecordKind.ABSENT ? 1 : 0);
            kinds[i] = (byte) kind.ordinal();
            if (payload != null || payloads != null) {
                payloads = payloads == null ? new Payload[offsets.length] : payloads;
                payloads[i] = payload;
            }
            if (content != null || contents != null) {
                contents = contents == null ? new JournalRecord[offsets.length] : contents;
                inMemory += (content == null ? 0 : 1) - (contents[i] == null ? 0 : 1);
                contents[i] = content;
                contents = inMemory == 0 && end == MAX_CAPACITY ? null : contents;
            }
        }

        /** Closes the gaps, and leaves as much free space as there are records. */
        void repack() {
            int capacity = Math.min(MAX_CAPACITY, Math.max(MIN_CAPACITY, 2 * live));
            int[] newOffsets = new int[capacity];
            long[] newLocations = new long[capacity];
            byte[] newKinds = new byte[capacity];
            JournalRecord[] newContents = inMemory == 0 ? null : new JournalRecord[capacity];
            Payload[] newPayloads = payloads == null ? null : new Payload[capacity];
            int to = 0;
            for (int i = 0; i < end; i++) {
                if (locations[i] != REMOVED) {
                    newOffsets[to] = offsets[i];
                    newLocations[to] = locations[i];
                    newKinds[to] = kinds[i];
                    if (newContents != null) {
                        newContents[to] = contents[i];
                    }
                    if (newPayloads != null) {
                        newPayloads[to] = payloads[i];
                    }
                    to++;
                }
            }
            offsets = newOffsets;
            locations = newLocations;
            kinds = newKinds;
            contents = newContents;
            payloads = newPayloads;
            end = to;
        }
    }

    int size() {
        return size;
    }

    /** The highest number; 0 if there is no record. */
    long lastNumber() {
        Chunk last = chunks.isEmpty() ? null : chunks.get(chunks.size() - 1);
        return last == null ? 0 : last.base + last.offsets[last.end - 1];
    }

    /** Adds a record with a number above {@link #lastNumber}. */
    void add(RecordRef record) {
        Chunk last = chunks.isEmpty() ? null : chunks.get(chunks.size() - 1);
        boolean isFull = last != null && last.end == last.offsets.length;
        if (last == null
                || record.number() - last.base > Integer.MAX_VALUE
                || last.end == MAX_CAPACITY && last.live > MAX_CAPACITY / 2) {
            last = new Chunk(record.number());
            chunks.add(last);
        } else if (isFull) {
            last.repack();
        }
        last.offsets[last.end++] = (int) (record.number() - last.base);
        last.set(last.end - 1, record);
        last.live++;
        size++;
    }

    /** The last chunk whose base is not above a number, or else the first one. */
    private int chunkOf(long number) {
        int low = 0;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (chunks.get(middle).base <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first record whose number is not less than this one, or null. */
    RecordRef ceiling(long number) {
        for (int c = chunkOf(number); c < chunks.size(); c++) {
            Chunk chunk = chunks.get(c);
            for (int i = chunk.ceiling(number); i < chunk.end; i++) {
                if (chunk.locations[i] != REMOVED) {
                    return chunk.get(i);
                }
            }
        }
        return null;
    }

    /** The record with a number, or null. */
    RecordRef get(long number) {
        Chunk chunk = chunks.isEmpty() ? null : chunks.get(chunkOf(number));
        int i = indexIn(chunk, number);
        return i < 0 ? null : chunk.get(i);
    }

    private static int indexIn(Chunk chunk, long number) {
        int i = chunk == null ? -1 : chunk.ceiling(number);
        return i >= 0 && i < chunk.end && chunk.base + chunk.offsets[i] == number && chunk.locations[i] != REMOVED
                ? i
                : -1;
    }

    /** Replaces a record that exists. */
    void replace(RecordRef record) {
        Chunk chunk = chunks.get(chunkOf(record.number()));
        chunk.set(indexIn(chunk, record.number()), record);
    }

    /** Removes and returns a record; null if it does not exist. */
    RecordRef remove(long number) {
        int c = chunkOf(number);
        Chunk chunk = chunks.isEmpty() ? null : chunks.get(c);
        int i = indexIn(chunk, number);
        if (i < 0) {
            return null;
        }
        RecordRef removed = chunk.get(i);
        chunk.clear(i);
        size--;
        if (chunk.live == 0) {
            chunks.remove(c);
            return removed;
        }
        // the next primary continues after the last live record, and may reuse the numbers of removed ones
        chunk.trim();
        if (chunk.offsets.length > SHRINKS_ABOVE && chunk.live < chunk.offsets.length / 4) {
            chunk.repack();
        }
        return removed;
    }

    /** The lowest number from this one on whose record is of a kind other than {@link RecordKind#OTHER}, or {@link #NONE}. */
    long next(RecordKind kind, long number) {
        byte wanted = (byte) kind.ordinal();
        for (int c = chunkOf(number); c < chunks.size(); c++) {
            Chunk chunk = chunks.get(c);
            boolean isSkipped = kind == RecordKind.ABSENT ? chunk.absent == 0 : chunk.absent == chunk.live;
            for (int i = isSkipped ? chunk.end : chunk.ceiling(number); i < chunk.end; i++) {
                if (chunk.kinds[i] == wanted) {
                    return chunk.number(i);
                }
            }
        }
        return NONE;
    }

    /** Adds the numbers of at most so many absent entries between two numbers; returns how many. */
    int collect(long first, long last, int max, NumberRuns into) {
        int count = 0;
        for (int c = chunkOf(first); c < chunks.size(); c++) {
            Chunk chunk = chunks.get(c);
            for (int i = chunk.ceiling(first); i < chunk.end; i++) {
                if (count == max || chunk.number(i) > last) {
                    return count;
                }
                if (chunk.kind(i) == RecordKind.ABSENT) {
                    into.add(chunk.number(i));
                    count++;
                }
            }
        }
        return count;
    }

    /** The numbers of at most so many records from a number on, up to the first one that a range does not cover. */
    NumberRuns covered(long first, BacklogRange range, int max) {
        NumberRuns runs = new NumberRuns();
        int count = 0;
        for (int c = chunkOf(first); c < chunks.size(); c++) {
            Chunk chunk = chunks.get(c);
            for (int i = chunk.ceiling(first); i < chunk.end; i++) {
                if (chunk.locations[i] == REMOVED) {
                    continue;
                }
                if (count++ == max || !range.covers(chunk.number(i), chunk.kind(i))) {
                    return runs;
                }
                runs.add(chunk.number(i));
            }
        }
        return runs;
    }

    /** Moves the entries that are absent here out of another table, up to a number; returns their range. */
    BacklogRange inherit(RecordTable old, long upTo) {
        long first = NONE;
        long last = 0;
        int c = 0;
        int j = 0;
        for (Chunk chunk : chunks) {
            for (int i = 0; i < chunk.end && chunk.absent > 0 && chunk.number(i) <= upTo; i++) {
                long number = chunk.number(i);
                while (c < old.chunks.size() && old.chunks.get(c).number(j) < number) {
                    if (++j == old.chunks.get(c).end) {
                        c++;
                        j = 0;
                    }
                }
                Chunk from = c < old.chunks.size() ? old.chunks.get(c) : null;
                if (from == null || chunk.kind(i) != RecordKind.ABSENT || from.number(j) != number) {
                    continue;
                }
                RecordRef record = from.get(j);
                if (record.isAvailableEntry()) {
                    chunk.set(i, record);
                    from.clear(j);
                    old.size--;
                    first = Math.min(first, number);
                    last = number;
                }
            }
        }
        old.chunks.removeIf(chunk -> chunk.live == 0);
        old.chunks.forEach(Chunk::trim);
        return new BacklogRange(first, last);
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
        for (Chunk chunk : chunks) {
            for (int i = 0; i < chunk.end && chunk.inMemory > 0; i++) {
                if (chunk.contents[i] != null) {
                    loaded.add(chunk.get(i));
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
