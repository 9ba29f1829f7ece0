package org.rmqtt.simulator.party;

import org.rmqtt.simulator.kernel.Dice;

/** Draws numbers that span several orders of magnitude. */
final class Magnitudes {
    private static final int STEPS = 1 << 20;

    private Magnitudes() {}

    /** A log-uniform number; both bounds are included. */
    static int between(Dice dice, int least, int most) {
        double exponent = (double) dice.below(STEPS) / STEPS;
        return Math.min(most, (int) (least * StrictMath.pow((most + 1.0) / least, exponent)));
    }

    /** A limit that an amount stays below, with a headroom from 0.1 % to 1,000 %. */
    static long limitAbove(Dice dice, long amount) {
        return amount + 1 + amount * between(dice, 1, 10_000) / 1000;
    }
}
