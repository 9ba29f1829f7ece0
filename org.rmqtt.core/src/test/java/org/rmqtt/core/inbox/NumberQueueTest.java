package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NumberQueueTest {
    private final NumberQueue queue = new NumberQueue();
    private final Deque<Long> expected = new ArrayDeque<>();

    /** Short batches empty the queue often. Numbers that were removed return to the front, as evicted entries do. */
    @ParameterizedTest
    @ValueSource(ints = {3, 40, 12_000})
    void itIsADoubleEndedQueue(int longestBatch) {
        Random random = new Random(longestBatch);
        long number = 0;
        while (number < 100_000) {
            for (int i = random.nextInt(longestBatch); i > 0; i--) {
                number += random.nextInt(5) == 0 ? 2 : 1;
                addLast(number);
                expected.addLast(number);
            }
            for (long removed : remove(Math.min(expected.size(), random.nextInt(longestBatch)))) {
                if (random.nextInt(3) == 0) {
                    addFirst(removed);
                    expected.addFirst(removed);
                }
            }
        }
        remove(expected.size());
        assertThat(queue.runs()).isZero();
        assertThat(queue.heapBytes()).isZero();
    }

    @Test
    void consecutiveNumbersShareOneSlot() {
        LongStream.range(1000, 100_000).forEach(this::addLast);
        addFirst(999);
        assertThat(queue.runs()).isEqualTo(1);

        addFirst(997);
        addLast(100_001);
        assertThat(queue.runs()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void seekingInAMillionNumbersInspectsFewOfThem(int distance) {
        LongStream.range(0, 1_000_000).forEach(i -> addLast(i * distance));
        long last = 900_000L * distance;
        AtomicInteger inspected = new AtomicInteger();
        List<EvictedQueue.Slot> found = new ArrayList<>();

        queue.collectAfter(position -> inspected.incrementAndGet() > 0 && position <= positionOf(last), found, 2);

        assertThat(found).extracting(EvictedQueue.Slot::number).containsExactly(last + distance, last + 2L * distance);
        assertThat(inspected).hasValueLessThan(30);
    }

    /** A slow QoS 2 consumer writes records of its own between the entries. */
    @Test
    void numbersWithGapsTakeLessThanTwoBytesEach() {
        Random random = new Random(1);
        long number = 0;
        for (int i = 0; i < 100_000; i++) {
            number += 1 + random.nextInt(4);
            queue.addLast(number, positionOf(i));
        }

        assertThat(queue.heapBytes()).isLessThan(2L * queue.size());
    }

    @Test
    void aGapInThePositionsIsKept() {
        queue.addLast(2, 11);
        queue.addLast(3, 15);
        queue.addFirst(1, 5);
        List<EvictedQueue.Slot> found = new ArrayList<>();

        queue.collectAfter(position -> false, found, 9);

        assertThat(found).extracting(EvictedQueue.Slot::position).containsExactly(5, 11, 15);
    }

    private static int positionOf(long number) {
        return (int) number * QueuePositions.STEP + 1;
    }

    private void addLast(long number) {
        queue.addLast(number, positionOf(number));
    }

    private void addFirst(long number) {
        queue.addFirst(number, positionOf(number));
    }

    /** Returns the removed numbers, the last one first. */
    private Deque<Long> remove(int count) {
        Deque<Long> removed = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            assertThat(queue.firstPosition()).isEqualTo(positionOf(queue.first()));
            removed.push(queue.removeFirst());
            assertThat(removed.peek()).isEqualTo(expected.remove());
        }
        assertThat(queue.size()).isEqualTo(expected.size());
        return removed;
    }
}
