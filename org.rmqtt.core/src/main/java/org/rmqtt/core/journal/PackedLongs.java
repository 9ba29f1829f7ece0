package org.rmqtt.core.journal;

import java.util.Arrays;

/**
 * A short list of longs, each stored as its distance from a straight line, in as few bits as the largest distance needs. Values with a
 * constant step take no array at all. A value that does not fit makes the list encode all of them again. Not thread-safe.
 */
public final class PackedLongs {
    /** The size at which users begin another list: it bounds the cost of encoding, and the reach of one outlier. */
    public static final int BLOCK = 512;

    private static final int OBJECT_BYTES = 48;
    private static final int ARRAY_BYTES = 16;
    private static final long[] NO_WORDS = {};

    // value i is base + slope * i + distance i; overflows cancel out
    private long base;
    private long slope;
    private long[] words = NO_WORDS;
    private int width;
    private int size;

    /** An empty list. */
    public PackedLongs() {}

    /** How many values there are. */
    public int size() {
        return size;
    }

    /** The heap that the list takes. */
    public int heapBytes() {
        return OBJECT_BYTES + (words.length == 0 ? 0 : ARRAY_BYTES + Long.BYTES * words.length);
    }

    /** The value at an index. */
    public long get(int index) {
        return base + slope * index + (width == 0 ? 0 : read(words, width, index));
    }

    /** Appends a value. */
    public void add(long value) {
        size++;
        if (wordsFor(size, width) > words.length) {
            words = Arrays.copyOf(words, words.length + words.length / 2 + 1);
        }
        set(size - 1, value);
    }

    /** Replaces a value. */
    public void set(int index, long value) {
        long distance = value - base - slope * index;
        if (width < Long.SIZE && distance >>> width != 0) {
            encode(index, value, /* hasHeadroom= */ true);
        } else if (width > 0) {
            write(words, width, index, distance);
        }
    }

    /** Removes the values from an index on. */
    public void truncate(int newSize) {
        size = newSize;
    }

    /** Releases the headroom for further changes. */
    public void trim() {
        if (width > 0 && size > 0) {
            encode(0, get(0), /* hasHeadroom= */ false);
        }
    }

    /** The first index whose value is not less than this one; the values must ascend. */
    public int ceiling(long value) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle) < value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Fits a new line to the values, of which one is replaced. */
    private void encode(int index, long value, boolean hasHeadroom) {
        long first = index == 0 ? value : get(0);
        long last = index == size - 1 ? value : get(size - 1);
        long newSlope = size == 1 ? 0 : Math.round((double) (last - first) / (size - 1));
        long min = 0;
        long max = 0;
        for (int i = 1; i < size; i++) {
            long distance = (i == index ? value : get(i)) - first - newSlope * i;
            min = Math.min(min, distance);
            max = Math.max(max, distance);
        }

        int newWidth = Long.SIZE - Long.numberOfLeadingZeros(max - min);
        long newBase = first + min;
        if (hasHeadroom && newWidth > 0) {
            // the width grows each time, so no series of changes causes more than 64 encodings
            newWidth = Math.min(Long.SIZE, Math.max(newWidth, width) + 1);
            newBase -= (mask(newWidth) - (max - min)) >>> 1;
        }

        long[] newWords = newWidth == 0 ? NO_WORDS : new long[wordsFor(size, newWidth)];
        for (int i = 0; i < size && newWidth > 0; i++) {
            write(newWords, newWidth, i, (i == index ? value : get(i)) - newBase - newSlope * i);
        }
        base = newBase;
        slope = newSlope;
        words = newWords;
        width = newWidth;
    }

    private static int wordsFor(int count, int width) {
        return Math.ceilDiv(count * width, Long.SIZE);
    }

    private static long mask(int width) {
        return -1L >>> (Long.SIZE - width);
    }

    private static long read(long[] words, int width, int index) {
        int word = index * width / Long.SIZE;
        int shift = index * width % Long.SIZE;
        long bits = words[word] >>> shift;
        if (shift + width > Long.SIZE) {
            bits |= words[word + 1] << (Long.SIZE - shift);
        }
        return bits & mask(width);
    }

    private static void write(long[] words, int width, int index, long bits) {
        int word = index * width / Long.SIZE;
        int shift = index * width % Long.SIZE;
        words[word] = (words[word] & ~(mask(width) << shift)) | (bits << shift);
        if (shift + width > Long.SIZE) {
            int written = Long.SIZE - shift;
            words[word + 1] = (words[word + 1] & ~(mask(width) >>> written)) | (bits >>> written);
        }
    }
}
