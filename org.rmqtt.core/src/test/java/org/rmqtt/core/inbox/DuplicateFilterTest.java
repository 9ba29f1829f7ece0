package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.wire.KeptProto;

class DuplicateFilterTest {
    private static final long ROW = 7L << MessageNumbers.ROW_BITS;

    private final List<Long> recorded = new ArrayList<>();
    private KeptProto.Builder last;
    private final DuplicateFilter numbers = numbers();

    private DuplicateFilter numbers() {
        return new DuplicateFilter(
                record -> {
                    last = record;
                    recorded.add(record.getTaken());
                    return null;
                },
                record -> {});
    }

    private static Message message(long number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message("t", new byte[0], QoS.EXACTLY_ONCE, false, MessageProperties.NONE, origin, 1, number);
    }

    @Test
    void copiesAreNotToldOfMessagesThatMayNotHaveComeToThem() {
        numbers.got(message(ROW + 1), null);
        numbers.got(message(ROW + 2), null);
        numbers.got(message(ROW + 3), null);
        numbers.add(ROW + 2);
        numbers.add(ROW + 1);
        assertThat(recorded).containsExactly(ROW + 2, ROW + 2);
        assertThat(numbers.has(message(ROW + 3), null)).isTrue();
    }

    @Test
    void aMessageThatComesBehindALaterOneIsKnownForThat() {
        assertThat(numbers.got(message(ROW + 1), null)).isFalse();
        assertThat(numbers.got(message(ROW + 3), null)).isFalse();
        assertThat(numbers.got(message(ROW + 2), null)).isTrue();
        assertThat(numbers.got(message(ROW + 4), null)).isFalse();
    }

    /** What a session has had by turns, and asks for after another node has gone on with what the records say. */
    @Test
    void exactlyWhatWasMissingIsMissingElsewhere() {
        Random random = new Random(5);
        for (int round = 0; round < 200; round++) {
            DuplicateFilter here = numbers();
            Set<Long> had = new HashSet<>();
            int spread = 1 + random.nextInt(random.nextBoolean() ? 10 : 300);
            long next = ROW + 1 + random.nextInt(3000);
            for (int i = 0; i < 60; i++) {
                next += 1 + random.nextInt(spread);
                // some come late
                long number = Math.max(ROW + 1, random.nextInt(4) == 0 ? next - random.nextInt(40) : next);
                here.got(message(number), null);
                had.add(number);
            }
            long newest = had.stream().max(Long::compare).orElseThrow();
            here.add(newest);
            DuplicateFilter elsewhere = new DuplicateFilter(record -> null, record -> {});
            elsewhere.restore(newest, last.getMissing(), null);
            for (long number = Math.max(ROW + 1, newest - SequenceWindow.SPAN + 1); number <= newest; number++) {
                assertThat(here.has(message(number), null))
                        .as(round + ": " + (number - ROW) + " of " + had)
                        .isEqualTo(had.contains(number));
                assertThat(elsewhere.has(message(number), null)).isEqualTo(had.contains(number));
            }
        }
    }

    @Test
    void aRowWithoutGapsTakesNoRoom() {
        for (int i = 1; i < 3000; i++) {
            numbers.got(message(ROW + i), null);
            numbers.add(ROW + i);
            assertThat(last.getMissing()).isEmpty();
        }
    }

    @Test
    void whatARecordSaysGoesOn() {
        numbers.restore(ROW + 4);
        assertThat(numbers.has(message(ROW + 4), null)).isTrue();
        assertThat(numbers.has(message(ROW + 5), null)).isFalse();
    }
}
