package org.rmqtt.core.inbox;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * A double-ended queue of record numbers, each with its {@linkplain QueuePositions position}. Consecutive ones share a slot, so a flood into one
 * session takes almost no memory.
 */
final class NumberQueue {

    private static final int STEP = QueuePositions.STEP;
    private static final Run[] NO_RUNS = {};

    /** Its length is a power of two, or 0. */
    private Run[] ring = NO_RUNS;

    private int head;
    private int runs;
    private int size;

    /** Consecutive numbers with consecutive positions. */
    private static final class Run {
        long first;
        int position;
        int count = 1;

        Run(long first, int position) {
            this.first = first;
            this.position = position;
        }

        int positionAt(int offset) {
            return position + offset * STEP;
        }
    }

    int size() {
        return size;
    }

    /** How many slots are in use. */
    int runs() {
        return runs;
    }

    private int slot(int index) {
        return (head + index) & (ring.length - 1);
    }

    private Run run(int index) {
        return ring[slot(index)];
    }

    void addLast(long number, int position) {
        Run last = runs == 0 ? null : run(runs - 1);
        if (last != null && last.first + last.count == number && last.positionAt(last.count) == position) {
            last.count++;
        } else {
            makeRoom();
            ring[slot(runs++)] = new Run(number, position);
        }
        size++;
    }

    void addFirst(long number, int position) {
        Run first = runs == 0 ? null : run(0);
        if (first != null && first.first == number + 1 && first.positionAt(-1) == position) {
            first.first--;
            first.position = position;
            first.count++;
        } else {
            makeRoom();
            head = slot(-1);
            ring[head] = new Run(number, position);
            runs++;
        }
        size++;
    }

    private void makeRoom() {
        if (runs == ring.length) {
            Run[] larger = new Run[Math.max(1, 2 * runs)];
            for (int i = 0; i < runs; i++) {
                larger[i] = run(i);
            }
            ring = larger;
            head = 0;
        }
    }

    /** How many of the first numbers pass a test before one fails, up to a limit. */
    int countLeading(int max, LongPredicate test) {
        int count = 0;
        for (int index = 0; index < runs; index++) {
            Run run = run(index);
            for (int i = 0; i < run.count; i++) {
                if (count == max || !test.test(run.first + i)) {
                    return count;
                }
                count++;
            }
        }
        return count;
    }

    /** Adds the entries behind the leading ones whose positions pass a test to a list, until that has a size. It seeks in logarithmic time. */
    void collectAfter(IntPredicate isPassed, List<EvictedQueue.Slot> found, int max) {
        int start = countPassed(runs, index -> isPassed.test(run(index).positionAt(run(index).count - 1)));
        for (int index = start; index < runs && found.size() < max; index++) {
            Run run = run(index);
            int i = countPassed(run.count, offset -> isPassed.test(run.positionAt(offset)));
            for (; i < run.count && found.size() < max; i++) {
                found.add(new EvictedQueue.Slot(run.first + i, run.positionAt(i)));
            }
        }
    }

    /** Binary search for the first index that fails a test. */
    private static int countPassed(int length, IntPredicate test) {
        int low = 0;
        int high = length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long first() {
        return run(0).first;
    }

    int firstPosition() {
        return run(0).position;
    }

    long removeFirst() {
        Run first = run(0);
        if (--first.count == 0) {
            ring[head] = null;
            head = slot(1);
            runs--;
        }
        size--;
        first.position += STEP;
        return first.first++;
    }
}
