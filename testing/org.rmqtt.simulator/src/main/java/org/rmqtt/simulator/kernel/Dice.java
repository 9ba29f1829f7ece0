package org.rmqtt.simulator.kernel;

import java.util.List;

/** Seeded random numbers (SplitMix64). The algorithm is spelled out so that a seed means the same on every Java release. */
public final class Dice {
    private long state;

    /** A sequence that follows from a seed. */
    public Dice(long seed) {
        state = mix(seed);
    }

    /** Scrambles a number. */
    public static long mix(long value) {
        long z = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }

    /** Any number. */
    public long next() {
        state += 0x9E3779B97F4A7C15L;
        return mix(state);
    }

    /** A number from 0 to before {@code bound}. */
    public int below(int bound) {
        return Math.floorMod(next(), bound);
    }

    /** A number from {@code least} to {@code most}, both included. */
    public int between(int least, int most) {
        return least + below(most - least + 1);
    }

    /** True once in so many times. */
    public boolean oneIn(int times) {
        return below(times) == 0;
    }

    /** One of some items. */
    public <T> T pick(List<T> items) {
        return items.get(below(items.size()));
    }

    /** An independent sequence. */
    public Dice split() {
        return new Dice(next());
    }
}
