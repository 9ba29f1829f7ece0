package org.rmqtt.session.storage.disk;

import java.util.Arrays;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Where the records of a segment are: the place of one in every 4 KB, which is enough to find the others with one read. Numbers
 * are those of {@link EntrySums}, unsigned and growing.
 */
final class SegmentIndex {
    private static final int BLOCK_BYTES = 4096;
    private static final int LEAST_ROOM = 16;

    private int[] numbers = new int[LEAST_ROOM];
    private int[] counts = new int[LEAST_ROOM];
    private int[] lives = new int[LEAST_ROOM];
    private long[] positions = new long[LEAST_ROOM];
    private int blocks;

    /** Whether the last block is one large record, so that its bytes are known. */
    private boolean isFull;

    /** Adds a record that is live. */
    void add(int number, long position, int bytes) {
        boolean isLarge = bytes >= BLOCK_BYTES;
        if (blocks > 0 && !isFull && !isLarge && position - positions[blocks - 1] < BLOCK_BYTES) {
            counts[blocks - 1]++;
            lives[blocks - 1]++;
            return;
        }
        if (blocks == numbers.length) {
            int room = blocks + blocks / 2;
            numbers = Arrays.copyOf(numbers, room);
            counts = Arrays.copyOf(counts, room);
            lives = Arrays.copyOf(lives, room);
            positions = Arrays.copyOf(positions, room);
        }
        numbers[blocks] = number;
        counts[blocks] = 1;
        lives[blocks] = 1;
        positions[blocks++] = position;
        isFull = isLarge;
    }

    /** The block that a record is in if it is there; -1 if there is none. */
    int block(int number) {
        int low = 0;
        int high = blocks - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (Integer.compareUnsigned(numbers[middle], number) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    long heapBytes() {
        return (long) numbers.length * (3 * Integer.BYTES + Long.BYTES);
    }

    /** Where a block begins. */
    long position(int block) {
        return positions[block];
    }

    /** Where a block ends in a segment of this length. */
    long end(int block, long length) {
        return block + 1 < blocks ? positions[block + 1] : length;
    }

    /**
     * How many bytes of a segment of this length belong to records that are live. The thread that writes waits meanwhile, so records are
     * counted only where some may have been dropped since the last call.
     *
     * @param droppedFrom the lowest number of those, and {@code droppedTo} the highest; none if that is lower
     */
    long bytes(RoaringBitmap live, long droppedFrom, long droppedTo, long length) {
        if (droppedFrom <= droppedTo) {
            count(live, Math.max(0, block((int) droppedFrom)), block((int) droppedTo));
        }
        long sum = 0;
        for (int block = 0; block < blocks; block++) {
            sum += (end(block, length) - positions[block]) * lives[block] / counts[block];
        }
        return sum;
    }

    /** In one pass: the bitmap would count all that comes before each block that it is asked about. */
    private void count(RoaringBitmap live, int first, int last) {
        PeekableIntIterator each = live.getIntIterator();
        each.advanceIfNeeded(numbers[first]);
        for (int block = first; block <= last; block++) {
            long to = block + 1 < blocks ? Integer.toUnsignedLong(numbers[block + 1]) : Long.MAX_VALUE;
            lives[block] = 0;
            while (each.hasNext() && Integer.toUnsignedLong(each.peekNext()) < to) {
                each.next();
                lives[block]++;
            }
        }
    }
}
