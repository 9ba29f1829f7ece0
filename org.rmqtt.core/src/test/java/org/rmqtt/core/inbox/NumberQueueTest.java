package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.core.memory.LoopMemory;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.recovery.MemoryJournal;

class NumberQueueTest {
    private final NumberQueue shelf = new NumberQueue(new LoopMemory(new MemoryBudget(1 << 30)));
    private final Deque<Long> expected = new ArrayDeque<>();
    private final Map<Long, StoredMessage> messages = new HashMap<>();

    /** Short runs meet the empty shelf often, long ones fill boards of every size. */
    @ParameterizedTest
    @ValueSource(ints = {3, 40, 12_000})
    void itIsAQueueWithTwoEnds(int longestRun) {
        Random random = new Random(longestRun);
        long number = 0;
        while (number < 100_000) {
            boolean isNext = random.nextInt(3) == 0;
            for (int i = random.nextInt(longestRun); i > 0; i--) {
                StoredMessage message = random.nextInt(50) == 0 ? new StoredMessage() : null;
                number += random.nextInt(5) == 0 ? 2 : 1;
                messages.put(number, message);
                if (isNext) {
                    shelf.addFirst(number, message, false);
                    expected.addFirst(number);
                } else {
                    shelf.addLast(number, message, false);
                    expected.addLast(number);
                }
            }
            take(Math.min(expected.size(), random.nextInt(longestRun)));
        }
        take(expected.size());
    }

    @Test
    void aJournalThatIsBackHearsOfEveryRecord() {
        List<Long> numbers = List.of(3L, 4L, 5L, 9L, 11L, 12L);
        numbers.forEach(number -> shelf.addLast(number, null, false));
        shelf.take(1);
        List<Long> told = new ArrayList<>();
        shelf.stay(new MemoryJournal(), told::add);
        assertThat(told).isEqualTo(numbers.subList(1, numbers.size()));
    }

    private void take(int count) {
        StoredEntries taken = shelf.take(count);
        for (int i = 0; i < count; i++) {
            assertThat(taken.numbers()[i]).isEqualTo(expected.remove());
            assertThat(taken.messages()[i]).isSameAs(messages.get(taken.numbers()[i]));
        }
        assertThat(shelf.size()).isEqualTo(expected.size());
    }
}
