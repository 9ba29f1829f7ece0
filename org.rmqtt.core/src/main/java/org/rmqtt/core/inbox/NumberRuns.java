package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Ascending record numbers, run-length encoded as pairs of (distance from the end of the previous run, length). */
public final class NumberRuns {
    private final List<Long> pairs;
    /** The open run, which is not in {@link #pairs} yet, is {@code start} to {@code end}, exclusive. */
    private long start;

    private long end;
    private long closedEnd;

    NumberRuns() {
        this.pairs = new ArrayList<>();
    }

    /** Decodes what {@link #encoded} has returned. */
    public NumberRuns(List<Long> encoded) {
        this.pairs = encoded;
    }

    /** Adds a number above all others. */
    void add(long number) {
        assert number >= end;
        if (number != end) {
            close();
            start = number;
        }
        end = number + 1;
    }

    private void close() {
        if (end > start) {
            pairs.add(start - closedEnd);
            pairs.add(end - start);
            closedEnd = end;
            start = end;
        }
    }

    /** The pairs. */
    public List<Long> encoded() {
        close();
        return pairs;
    }

    /** The lowest number; there must be one. */
    public long first() {
        return encoded().get(0);
    }

    /** The highest number. */
    public long last() {
        return encoded().stream().mapToLong(Long::longValue).sum() - 1;
    }

    void forEach(LongConsumer visitor) {
        List<Long> all = encoded();
        long next = 0;
        for (int i = 0; i + 1 < all.size(); i += 2) {
            next += all.get(i);
            for (long stop = next + all.get(i + 1); next < stop; next++) {
                visitor.accept(next);
            }
        }
    }
}
