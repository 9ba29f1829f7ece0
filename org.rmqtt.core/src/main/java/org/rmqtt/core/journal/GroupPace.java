package org.rmqtt.core.journal;

import java.util.concurrent.TimeUnit;

/**
 * Lets the groups of a loop grow under a flood. A quick disk takes a thousand and more a second, and each costs a forced write, some
 * thread switches and a system call for each of its publishers. So a group that follows another closely waits until it is as large as
 * groups have been able to get. What they can get is tried out, since publishers with a full window send no more however long it waits.
 * With little load, or a slow disk, nothing waits. Confined to the loop.
 */
final class GroupPace {
    /** No group waits beyond this time from the beginning of the one before. */
    static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** After a group has waited in vain, no larger one is tried for so long. */
    static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A smaller group is no sign of a flood. */
    static final int LEAST = 64;

    /** A larger one saves nothing more, and holds up the loop when it is kept. */
    static final int MOST = 2048;

    private int wanted;
    private long lastBegin;
    private long restsUntil;

    GroupPace(long nowNanos) {
        lastBegin = nowNanos;
        restsUntil = nowNanos;
    }

    /** How many more nanoseconds a group of so many entries is to wait for others; if it says 0, the group counts as begun. */
    long delay(int entries, long nowNanos) {
        long left = lastBegin + LONGEST_NANOS - nowNanos;
        if (entries < wanted && left > 0) {
            return left;
        }
        if (entries < wanted) {
            wanted = entries - entries / 4;
            restsUntil = nowNanos + REST_NANOS;
        } else if (nowNanos - restsUntil >= 0) {
            wanted = Math.min(MOST, entries + entries / 4);
        }
        wanted = entries < LEAST ? 0 : wanted;
        lastBegin = nowNanos;
        return 0;
    }
}
