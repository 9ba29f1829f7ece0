package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.Payload;

/**
 * The records of one inbox, sorted by number: 12 bytes for each record that is only in the journal. It grows in chunks, because
 * copying an array of millions would pause all clients of a loop. Not thread-safe.
 */
final class RecordTable {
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

        // null while no record needs them
        JournalRecord[] contents;
        Payload[] payloads;

        int end;
        int live;
        int inMemory;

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
                    contents == null ? null : contents[i]);
        }

        void set(int i, long location, Payload payload, JournalRecord content) {
            locations[i] = location;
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
            JournalRecord[] newContents = inMemory == 0 ? null : new JournalRecord[capacity];
            Payload[] newPayloads = payloads == null ? null : new Payload[capacity];
            int to = 0;
            for (int i = 0; i < end; i++) {
                if (locations[i] != REMOVED) {
                    newOffsets[to] = offsets[i];
                    newLocations[to] = locations[i];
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
        last.set(last.end - 1, record.location(), record.payload(), record.content());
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
        chunk.set(indexIn(chunk, record.number()), record.location(), record.payload(), record.content());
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
        chunk.set(i, REMOVED, null, null);
        size--;
        if (--chunk.live == 0) {
            chunks.remove(c);
            return removed;
        }
        // the next primary continues after the last live record, and may reuse the numbers of removed ones
        while (chunk.locations[chunk.end - 1] == REMOVED) {
            chunk.end--;
        }
        if (chunk.offsets.length > SHRINKS_ABOVE && chunk.live < chunk.offsets.length / 4) {
            chunk.repack();
        }
        return removed;
    }

    /** Visits all records in order; the visitor may replace and remove them. */
    void forEach(Consumer<RecordRef> visitor) {
        for (RecordRef next = ceiling(1); next != null; next = ceiling(next.number() + 1)) {
            visitor.accept(next);
        }
    }
}
