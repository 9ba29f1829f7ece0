package org.rmqtt.core.inbox;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;

/** A double-ended queue of record numbers. Consecutive numbers share a slot, so a flood into one session takes almost no memory. */
final class NumberQueue {
    private final Deque<Run> runs = new ArrayDeque<>(1);
    private int size;

    /** Consecutive numbers. */
    private static final class Run {
        long first;
        int count = 1;

        Run(long first) {
            this.first = first;
        }
    }

    int size() {
        return size;
    }

    /** How many slots are in use. */
    int runs() {
        return runs.size();
    }

    void addLast(long number) {
        Run last = runs.peekLast();
        if (last != null && last.first + last.count == number) {
            last.count++;
        } else {
            runs.addLast(new Run(number));
        }
        size++;
    }

    void addFirst(long number) {
        Run first = runs.peekFirst();
        if (first != null && first.first == number + 1) {
            first.first--;
            first.count++;
        } else {
            runs.addFirst(new Run(number));
        }
        size++;
    }

    /** How many of the first numbers pass a test before one fails, up to a limit. */
    int countLeading(int max, LongPredicate test) {
        int count = 0;
        for (Run run : runs) {
            for (int i = 0; i < run.count; i++) {
                if (count == max || !test.test(run.first + i)) {
                    return count;
                }
                count++;
            }
        }
        return count;
    }

    long first() {
        return runs.getFirst().first;
    }

    long removeFirst() {
        Run first = runs.getFirst();
        if (--first.count == 0) {
            runs.removeFirst();
        }
        size--;
        return first.first++;
    }
}
