package org.rmqtt.core.journal;

import static org.rmqtt.core.journal.PackedLongs.BLOCK;

import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** An append-only list of any length, in blocks of {@link PackedLongs}. Not thread-safe. */
public final class LongList {
    private static final PackedLongs[] NO_BLOCKS = {};

    /** Stands for a block that has been cleared; nothing writes to it. */
    private static final PackedLongs ZEROS = new PackedLongs();

    private PackedLongs[] full = NO_BLOCKS;
    private PackedLongs last = new PackedLongs();
    private int size;

    /** An empty list. */
    public LongList() {}

    /** How many values there are. */
    public int size() {
        return size;
    }

    /** Appends a value. */
    public void add(long value) {
        last.add(value);
        if (++size % BLOCK == 0) {
            int block = size / BLOCK - 1;
            full = block < full.length ? full : Arrays.copyOf(full, 2 * block + 1);
            last.trim();
            full[block] = last;
            last = new PackedLongs();
        }
    }

    /** The value at an index. */
    public long get(int index) {
        return (index / BLOCK == size / BLOCK ? last : full[index / BLOCK]).get(index % BLOCK);
    }

    /** Sets the values of a full block to 0, which frees its memory. */
    public void clearBlock(int block) {
        full[block] = ZEROS;
    }

    /** The first index whose value is not less than this one; the values must ascend. */
    public int ceiling(long value) {
        int low = 0;
        int high = size / BLOCK;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (full[middle].get(BLOCK - 1) < value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * BLOCK + (low == size / BLOCK ? last : full[low]).ceiling(value);
    }

    /** The values from one index up to another, exclusive. */
    public LongStream stream(int from, int to) {
        return IntStream.range(from, to).mapToLong(this::get);
    }

    /** All values. */
    public LongStream stream() {
        return stream(0, size);
    }
}
