package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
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
                queue.addLast(number);
                expected.addLast(number);
            }
            for (long removed : remove(Math.min(expected.size(), random.nextInt(longestBatch)))) {
                if (random.nextInt(3) == 0) {
                    queue.addFirst(removed);
                    expected.addFirst(removed);
                }
            }
        }
        remove(expected.size());
        assertThat(queue.runs()).isZero();
    }

    @Test
    void consecutiveNumbersShareOneSlot() {
        LongStream.range(1000, 100_000).forEach(queue::addLast);
        queue.addFirst(999);
        assertThat(queue.runs()).isEqualTo(1);

        queue.addFirst(997);
        queue.addLast(100_001);
        assertThat(queue.runs()).isEqualTo(3);
    }

    /** Returns the removed numbers, the last one first. */
    private Deque<Long> remove(int count) {
        Deque<Long> removed = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            removed.push(queue.removeFirst());
            assertThat(removed.peek()).isEqualTo(expected.remove());
        }
        assertThat(queue.size()).isEqualTo(expected.size());
        return removed;
    }
}
