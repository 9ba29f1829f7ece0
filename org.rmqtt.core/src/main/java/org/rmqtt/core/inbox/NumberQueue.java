package org.rmqtt.core.inbox;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.journal.PackedLongs;

/**
 * A double-ended queue of record numbers, each with its {@linkplain QueuePositions position}. Consecutive ones share a slot, and
 * others are packed into a few bits each.
 */
final class NumberQueue {

    private static final int STEP = QueuePositions.STEP;
    private static final Run[] NO_RUNS = {};
    private static final int RUN_BYTES = 44;

    /** So many consecutive numbers are worth a slot of their own. */
    private static final int LONG_RUN = 64;

    /** Its length is a power of two, or 0. */
    private Run[] ring = NO_RUNS;

    private int head;
    private int runs;
    private int size;
    private long heapBytes;

    /** The numbers and positions of a run that are not consecutive. */
    private record Packed(PackedLongs numbers, PackedLongs positions) {
        void add(long number, int position) {
            numbers.add(number);
            positions.add(position);
            if (numbers.size() == PackedLongs.BLOCK) {
                numbers.trim();
                positions.trim();
            }
        }
    }

    /** Consecutive numbers with consecutive positions, or packed ones. */
    private static final class Run {
        /** The first number, or its index in {@link #packed}. */
        long first;

        int position;
        int count = 1;

        @Nullable
        Packed packed;

        Run(long first, int position) {
            this.first = first;
            this.position = position;
        }

        long numberAt(int offset) {
            return packed == null ? first + offset : packed.numbers().get((int) first + offset);
        }

        int positionAt(int offset) {
            return packed == null
                    ? position + offset * STEP
                    : (int) packed.positions().get((int) first + offset);
        }

        /** Whether a number would be at an offset if the run were longer. */
        boolean extendsTo(int offset, long number, int itsPosition) {
            return packed == null && numberAt(offset) == number && positionAt(offset) == itsPosition;
        }

        boolean mayPack() {
            return packed == null ? count < LONG_RUN : packed.numbers().size() < PackedLongs.BLOCK;
        }

        void pack(long number, int itsPosition) {
            Packed all = packed;
            if (all == null) {
                all = new Packed(new PackedLongs(), new PackedLongs());
                for (int i = 0; i < count; i++) {
                    all.add(numberAt(i), positionAt(i));
                }
                packed = all;
                first = 0;
            }
            all.add(number, itsPosition);
            count++;
        }

        int heapBytes() {
            return packed == null
                    ? RUN_BYTES
                    : 2 * RUN_BYTES
                            + packed.numbers().heapBytes()
                            + packed.positions().heapBytes();
        }
    }

    long heapBytes() {
        return heapBytes;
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
        if (last != null && last.extendsTo(last.count, number, position)) {
            last.count++;
            size++;
        } else if (last != null && last.mayPack()) {
            heapBytes -= last.heapBytes();
            last.pack(number, position);
            heapBytes += last.heapBytes();
            size++;
        } else {
            addRun(number, position, 1);
        }
    }

    /** Adds consecutive numbers with consecutive positions. */
    void addLast(long first, int position, int count) {
        if (count >= LONG_RUN) {
            addRun(first, position, count);
            return;
        }
        for (int i = 0; i < count; i++) {
            addLast(first + i, position + i * STEP);
        }
    }

    private void addRun(long first, int position, int count) {
        Run run = new Run(first, position);
        run.count = count;
        makeRoom();
        ring[slot(runs++)] = run;
        heapBytes += RUN_BYTES;
        size += count;
    }

    void addFirst(long number, int position) {
        Run first = runs == 0 ? null : run(0);
        if (first != null && first.extendsTo(-1, number, position)) {
            first.first--;
            first.position = position;
            first.count++;
        } else {
            makeRoom();
            head = slot(-1);
            ring[head] = new Run(number, position);
            runs++;
            heapBytes += RUN_BYTES;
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
                if (count == max || !test.test(run.numberAt(i))) {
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
                found.add(new EvictedQueue.Slot(run.numberAt(i), run.positionAt(i)));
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
        return run(0).numberAt(0);
    }

    int firstPosition() {
        return run(0).positionAt(0);
    }

    EvictedQueue.Slot last() {
        Run last = run(runs - 1);
        return new EvictedQueue.Slot(last.numberAt(last.count - 1), last.positionAt(last.count - 1));
    }

    long removeFirst() {
        Run first = run(0);
        long number = first.numberAt(0);
        if (--first.count == 0) {
            heapBytes -= first.heapBytes();
            ring[head] = null;
            head = slot(1);
            runs--;
        }
        size--;
        first.position += STEP;
        first.first++;
        return number;
    }
}
