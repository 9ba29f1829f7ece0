package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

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
        add(number, 1);
    }

    /** Adds consecutive numbers above all others. */
    void add(long number, int count) {
        assert number >= end;
        if (number != end) {
            close();
            start = number;
        }
        end = number + count;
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

    /** How many numbers there are. */
    long count() {
        List<Long> all = encoded();
        long count = 0;
        for (int i = 1; i < all.size(); i += 2) {
            count += all.get(i);
        }
        return count;
    }

    /** Gets consecutive numbers. */
    @FunctionalInterface
    interface RunVisitor {
        /** {@code end} is exclusive. */
        void visit(long first, long end);
    }

    void forEach(LongConsumer visitor) {
        forEachRun((first, end) -> LongStream.range(first, end).forEach(visitor));
    }

    void forEachRun(RunVisitor visitor) {
        List<Long> all = encoded();
        long next = 0;
        for (int i = 0; i + 1 < all.size(); i += 2) {
            long first = next + all.get(i);
            next = first + all.get(i + 1);
            visitor.visit(first, next);
        }
    }
}
