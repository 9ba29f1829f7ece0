package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

class DuplicateFilterTest {
    private static final long BASE = 7L << MessageNumbers.ROW_BITS;

    private final TestInboxes process = new TestInboxes();
    private final InboxLog log = process.newLog(1);
    private final DuplicateFilter filter = new DuplicateFilter(process.shared);

    private static KeptProto lastRecord(InboxLog log) {
        return MemoryJournal.parse(log.records().get(log.lastNumber()).content().bytes());
    }

    /** The first number of the nth sequence. */
    private static long sequence(long n) {
        return n << MessageNumbers.ROW_BITS | 1;
    }

    private long forgotten() {
        return process.counters.sum(Counter.REPEATS_FORGOTTEN);
    }

    @Test
    void aRecordDoesNotCoverLaterMessagesThatReplicasMayLack() {
        filter.add(BASE + 1, log);
        filter.add(BASE + 2, log);
        filter.add(BASE + 3, log);

        filter.record(BASE + 2, log);
        assertThat(lastRecord(log).getTaken()).isEqualTo(BASE + 2);
        filter.record(BASE + 1, log);
        assertThat(lastRecord(log).getTaken()).isEqualTo(BASE + 2);
        assertThat(log.records().size()).isEqualTo(1);
        assertThat(filter.contains(BASE + 3, true)).isTrue();
    }

    @Test
    void aMessageThatArrivesAfterALaterOneIsOvertaken() {
        List<Long> overtaken = new ArrayList<>();
        for (long number : new long[] {BASE + 1, BASE + 3, BASE + 2, BASE + 4}) {
            filter.add(number, log);
            if (filter.isOvertaken(number)) {
                overtaken.add(number);
            }
        }
        assertThat(overtaken).containsExactly(BASE + 2);
    }

    @Test
    void aRestoredFilterHasExactlyTheSameGaps() {
        Random random = new Random(5);
        for (int round = 0; round < 200; round++) {
            DuplicateFilter here = new DuplicateFilter(process.shared);
            Set<Long> accepted = new HashSet<>();
            int spread = 1 + random.nextInt(random.nextBoolean() ? 10 : 300);
            long next = BASE + 1 + random.nextInt(3000);
            for (int i = 0; i < 60; i++) {
                next += 1 + random.nextInt(spread);
                // some arrive late
                long number = Math.max(BASE + 1, random.nextInt(4) == 0 ? next - random.nextInt(40) : next);
                here.add(number, log);
                accepted.add(number);
            }
            long newest = accepted.stream().max(Long::compare).orElseThrow();
            here.record(newest, log);
            DuplicateFilter elsewhere = new DuplicateFilter(process.shared);
            elsewhere.restore(log.lastNumber(), lastRecord(log), log);
            for (long number = Math.max(BASE + 1, newest - SequenceWindow.SPAN + 1); number <= newest + 1; number++) {
                assertThat(List.of(here.contains(number, true), elsewhere.contains(number, true)))
                        .as("round %d: %d of %s", round, number, accepted)
                        .containsOnly(accepted.contains(number));
            }
        }
    }

    @Test
    void aSequenceWithoutGapsNeedsNoBitmap() {
        for (int i = 1; i < 3000; i++) {
            filter.add(BASE + i, log);
            filter.record(BASE + i, log);
            assertThat(lastRecord(log).getMissing()).isEmpty();
        }
    }

    @Test
    void aMessageOlderThanTheWindowIsADuplicateOnlyInACluster() {
        filter.add(BASE + 2 * SequenceWindow.SPAN, log);
        assertThat(filter.contains(BASE + 1, true)).isFalse();
        process.node.setReplicated(true);
        assertThat(filter.contains(BASE + 1, true)).isTrue();
    }

    @Test
    void beyondTheMaximumTheLeastRecentlyUsedWindowIsForgottenWithItsRecord() {
        filter.record(sequence(1), log);
        filter.record(sequence(2), log);
        filter.add(sequence(1) + 1, log);
        for (int n = 3; n <= DuplicateFilter.MAX_WINDOWS + 1; n++) {
            filter.add(sequence(n), log);
        }

        assertThat(filter.contains(sequence(2), true)).isFalse();
        assertThat(filter.contains(sequence(1), true)).isTrue();
        assertThat(filter.contains(sequence(3), true)).isTrue();
        assertThat(log.records().all()).extracting(RecordRef::number).containsExactly(1L);
        assertThat(forgotten()).isEqualTo(1);
    }

    @Test
    void aFilterHasItsGuaranteedWindowsWhileAnotherUsesAllSpareMemory() {
        process.budget.setLimit(1 << 20);
        DuplicateFilter greedy = new DuplicateFilter(process.shared);
        LongStream.rangeClosed(1, 1000).forEach(n -> greedy.add(sequence(n), null));
        long before = forgotten();
        assertThat(before).isBetween(1L, 999L - DuplicateFilter.GUARANTEED_WINDOWS);

        LongStream.rangeClosed(1, DuplicateFilter.GUARANTEED_WINDOWS).forEach(n -> filter.add(sequence(n), null));
        assertThat(forgotten()).isEqualTo(before);
        filter.add(sequence(1001), null);
        assertThat(forgotten()).isEqualTo(before + 1);

        greedy.clear();
        filter.add(sequence(1002), null);
        assertThat(forgotten()).isEqualTo(before + 1);
    }

    @Test
    void recentMessagesAreBoundedAndExpire() {
        LongStream.rangeClosed(1, 65_537).forEach(filter::addRecent);
        assertThat(filter.contains(1, false)).isFalse();
        assertThat(forgotten()).isEqualTo(1);

        process.loop.reach(TimeUnit.MINUTES.toMillis(2) - 1);
        assertThat(filter.contains(2, false)).isTrue();
        process.loop.reach(TimeUnit.MINUTES.toMillis(2));
        assertThat(filter.contains(2, false)).isFalse();
    }

    @Test
    void oneRecordCoversAllMessagesThatTheClientHasReceived() {
        LongStream.rangeClosed(1, 20).forEach(i -> filter.add(BASE + i, log));
        filter.received(BASE + 16);

        LongStream.rangeClosed(1, 16).forEach(i -> filter.record(BASE + i, log));

        assertThat(log.lastNumber()).isEqualTo(1);
        assertThat(lastRecord(log).getTaken()).isEqualTo(BASE + 16);
    }

    @Test
    void aMessageThatFillsAGapOfTheRecordGetsANewRecord() {
        filter.add(BASE + 2, log);
        filter.record(BASE + 2, log);
        assertThat(lastRecord(log).getMissing()).isNotEmpty();

        filter.add(BASE + 1, log);
        filter.received(sequence(9));
        filter.record(BASE + 1, log);

        assertThat(lastRecord(log).getTaken()).isEqualTo(BASE + 2);
        assertThat(lastRecord(log).getMissing()).isEmpty();
    }
}
