package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;

/** How many references each payload record has, in about a byte for each. Not thread-safe. */
final class ReferenceCounts {
    private static final int BLOCK_BYTES = 40;
    private static final int SHRINKS_ABOVE = 16;

    /** Sorted by number; each has a live payload, unless it is the last one. */
    private final List<Block> blocks = new ArrayList<>();

    private int size;
    private int once;
    private long heapBytes;

    private static final class Block {
        final long base;
        final PackedLongs numbers = new PackedLongs();

        /** Twice the count, plus 1 for a message that is delivered once; 0 for a payload that is gone. */
        final PackedLongs cells = new PackedLongs();

        int live;

        Block(long base) {
            this.base = base;
        }

        void add(long number, long cell) {
            numbers.add(number);
            cells.add(cell);
            live++;
        }

        Block repacked() {
            Block copy = new Block(base);
            for (int i = 0; i < numbers.size(); i++) {
                if (cells.get(i) != 0) {
                    copy.add(numbers.get(i), cells.get(i));
                }
            }
            return copy;
        }

        int heapBytes() {
            return BLOCK_BYTES + numbers.heapBytes() + cells.heapBytes();
        }
    }

    /** How many payloads there are. */
    int size() {
        return size;
    }

    /** How many of them are {@linkplain MessageHeader#isOnce delivered once}. */
    int once() {
        return once;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Adds a payload with one reference, and with a number above all others. */
    void add(long number, boolean isOnce) {
        Block last = blocks.isEmpty() ? null : blocks.getLast();
        assert last == null || last.live == 0 || number > last.numbers.get(last.numbers.size() - 1);
        heapBytes -= last == null ? 0 : last.heapBytes();
        if (last == null || last.numbers.size() == PackedLongs.BLOCK) {
            if (last != null) {
                last.numbers.trim();
                heapBytes += last.heapBytes();
            }
            last = new Block(number);
            blocks.add(last);
        }

        last.add(number, isOnce ? 3 : 2);
        heapBytes += last.heapBytes();
        size++;
        once += isOnce ? 1 : 0;
    }

    /** Changes the count of a payload that exists; returns whether that has removed its last reference. */
    boolean change(long number, int delta) {
        int index = blockOf(number);
        Block block = blocks.get(index);
        int row = block.numbers.ceiling(number);
        long cell = block.cells.get(row);
        assert row < block.numbers.size() && block.numbers.get(row) == number && cell != 0;

        heapBytes -= block.heapBytes();
        boolean isGone = cell / 2 + delta == 0;
        block.cells.set(row, isGone ? 0 : cell + 2L * delta);
        if (isGone) {
            block.live--;
            size--;
            once -= (int) (cell % 2);
        }

        if (block.live == 0 && index < blocks.size() - 1) {
            blocks.remove(index);
            return true;
        }
        if (block.numbers.size() > SHRINKS_ABOVE && block.live < block.numbers.size() / 4) {
            block = block.repacked();
            blocks.set(index, block);
        }
        heapBytes += block.heapBytes();
        return isGone;
    }

    /** The last block whose base is not above a number. */
    private int blockOf(long number) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks.get(middle).base <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
