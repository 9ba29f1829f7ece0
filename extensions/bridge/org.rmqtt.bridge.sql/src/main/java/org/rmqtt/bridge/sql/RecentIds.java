package org.rmqtt.bridge.sql;

import java.util.Arrays;

/** A set that has at least the last {@link #WINDOW} ids, in 8 MB. It consists of two hash tables, of which the older is discarded. */
final class RecentIds {
    static final int WINDOW = 1 << 18;

    private long[] newer = new long[2 * WINDOW];
    private long[] older = new long[2 * WINDOW];
    private int count;

    /** An id is not 0. */
    void add(long id) {
        if (count == WINDOW) {
            long[] reused = older;
            older = newer;
            newer = reused;
            Arrays.fill(newer, 0);
            count = 0;
        }
        int slot = slot(newer, id);
        count += newer[slot] == 0 ? 1 : 0;
        newer[slot] = id;
    }

    boolean contains(long id) {
        return newer[slot(newer, id)] != 0 || older[slot(older, id)] != 0;
    }

    private static int slot(long[] table, long id) {
        int mask = table.length - 1;
        int slot = (int) (id * 0x9E3779B97F4A7C15L >>> Long.numberOfLeadingZeros(mask));
        while (table[slot] != 0 && table[slot] != id) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }
}
