package org.rmqtt.session.storage.disk;

import java.util.Arrays;

/** Where the entries of one write are. */
final class Entries {
    private static final int LEAST_ROOM = 64;

    private int[] relatives = new int[LEAST_ROOM];
    private int[] sums = new int[LEAST_ROOM];
    private int[] forms = new int[LEAST_ROOM];
    private long[] positions = new long[LEAST_ROOM];
    private int count;

    void add(int form, int relative, int headSum, long position) {
        if (count == relatives.length) {
            int room = 2 * count;
            relatives = Arrays.copyOf(relatives, room);
            sums = Arrays.copyOf(sums, room);
            forms = Arrays.copyOf(forms, room);
            positions = Arrays.copyOf(positions, room);
        }
        relatives[count] = relative;
        sums[count] = headSum;
        forms[count] = form;
        positions[count++] = position;
    }

    void clear() {
        count = 0;
    }

    int count() {
        return count;
    }

    int kind(int index) {
        return EntrySums.kind(forms[index]);
    }

    int relative(int index) {
        return relatives[index];
    }

    int headSum(int index) {
        return sums[index];
    }

    long position(int index) {
        return positions[index];
    }

    int bytes(int index) {
        return EntrySums.HEAD_BYTES + EntrySums.length(forms[index]);
    }
}
