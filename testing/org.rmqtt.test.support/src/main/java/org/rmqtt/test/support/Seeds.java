package org.rmqtt.test.support;

import java.util.List;
import java.util.stream.LongStream;

/** Seeds for randomised tests. They are the same in every build, unless {@code -Drmqtt.seed} sets the first one. */
public final class Seeds {
    private Seeds() {}

    /** The first seed, or the only one. */
    public static long first() {
        return Long.getLong("rmqtt.seed", 1);
    }

    /**
     * Consecutive seeds, one for each round of a test.
     *
     * @param roundsProperty the system property that overrides the number of rounds
     * @throws IllegalArgumentException if that leaves no round, since the test would pass without testing anything
     */
    public static List<Long> rounds(String roundsProperty, int defaultRounds) {
        int rounds = Integer.getInteger(roundsProperty, defaultRounds);
        if (rounds < 1) {
            throw new IllegalArgumentException(roundsProperty + " must be at least 1, but is " + rounds);
        }
        return LongStream.range(first(), first() + rounds).boxed().toList();
    }
}
