package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.core.journal.PayloadStore;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

class RecordTableTest {
    private final RecordTable table = new RecordTable();
    private final TreeMap<Long, RecordRef> expected = new TreeMap<>();
    private final PayloadStore payloads =
            new JournalAttachment(new SeededEnvironment(1), new MemoryJournal()).payloads();
    private final Random random = new Random(3);
    private long location;

    private RecordRef record(long number) {
        RecordRef record = new RecordRef(
                number,
                ++location,
                random.nextInt(50) == 0 ? new Payload(payloads, location - 1 - random.nextInt(9)) : null,
                random.nextInt(50) == 0 ? RawRecord.of(KeptProto.newBuilder().setTaken(location)) : null,
                RecordKind.values()[random.nextInt(RecordKind.values().length)]);
        expected.put(number, record);
        return record;
    }

    private void remove(long number) {
        assertThat(table.remove(number)).as("record %d", number).isEqualTo(expected.remove(number));
    }

    private void assertSameRecords() {
        List<RecordRef> all = new ArrayList<>();
        table.forEach(all::add);
        assertThat(all).isEqualTo(List.copyOf(expected.values()));
        assertThat(table.size()).isEqualTo(expected.size());
        for (RecordKind kind : RecordKind.values()) {
            assertThat(table.next(kind, 1))
                    .isEqualTo(all.stream()
                            .filter(record -> record.kind() == kind)
                            .mapToLong(RecordRef::number)
                            .findFirst()
                            .orElse(RecordTable.NONE));
        }
        assertThat(table.lastNumber()).isEqualTo(expected.isEmpty() ? 0 : expected.lastKey());
    }

    /** A new primary knows the records that are left, and not which numbers the previous one had assigned. */
    @Test
    void recordNumbersMayBeReused() {
        long last = 0;
        for (int step = 0; step < 5000; step++) {
            if (random.nextInt(10) == 0) {
                last = table.lastNumber();
            } else if (expected.isEmpty() || random.nextBoolean()) {
                table.add(record(++last));
            } else {
                remove(List.copyOf(expected.keySet()).get(random.nextInt(expected.size())));
            }
            assertSameRecords();
        }
    }

    /** Long batches fill several chunks, and empty some of them. */
    @ParameterizedTest
    @ValueSource(ints = {5, 300, 20_000})
    void itIsASortedMap(int longestBatch) {
        for (int round = 0; round < 40; round++) {
            for (int i = random.nextInt(longestBatch); i > 0; i--) {
                table.add(record(table.lastNumber() + (random.nextInt(5) == 0 ? 3 : 1)));
            }
            long number = random.nextLong(table.lastNumber() + 2);
            for (int i = random.nextInt(2 * longestBatch); i > 0; i--, number++) {
                Map.Entry<Long, RecordRef> ceiling = expected.ceilingEntry(number);
                assertThat(table.ceiling(number)).isEqualTo(ceiling == null ? null : ceiling.getValue());
                assertThat(table.get(number)).isEqualTo(expected.get(number));
                if (random.nextInt(10) > 0) {
                    remove(number);
                } else if (expected.containsKey(number)) {
                    table.replace(record(number));
                }
            }
            assertSameRecords();
        }
        table.forEach(record -> remove(record.number()));
        assertThat(table.size()).isZero();
        assertThat(table.heapBytes()).isZero();
    }

    /** The gaps are the checkpoints of a primary. Chunks without one take the short cuts. */
    @ParameterizedTest
    @ValueSource(ints = {2, 700, 100_000})
    void aBacklogIsListedAndInherited(int gapEvery) {
        RecordTable old = new RecordTable();
        for (long number = 3; number < 9000; number += random.nextInt(gapEvery) == 0 ? 2 : 1) {
            RecordRef entry = new RecordRef(number, ++location, null, null, RecordKind.ENTRY);
            old.add(entry);
            if (number >= 600 && number <= 8500) {
                expected.put(number, number > 7000 ? RecordRef.absent(number) : entry);
            }
        }
        int oldSize = old.size();
        long first = expected.firstKey();

        old.covered(first, new BacklogRange(first, 8500), Integer.MAX_VALUE)
                .forEach(number -> table.add(RecordRef.absent(number)));
        assertThat(old.covered(first, new BacklogRange(first, 8500), 1000).count())
                .isEqualTo(1000);
        NumberRuns block = new NumberRuns();
        assertThat(table.collect(1000, 8000, 1024, block)).isEqualTo(1024);
        LongStream.Builder collected = LongStream.builder();
        block.forEach(collected);
        assertThat(collected.build().boxed().toList())
                .isEqualTo(expected.tailMap(1000L).keySet().stream().limit(1024).toList());

        assertThat(table.inherit(old, 7000)).isEqualTo(new BacklogRange(first, expected.floorKey(7000L)));

        assertSameRecords();
        assertThat(table.next(RecordKind.ABSENT, 1)).isEqualTo(expected.higherKey(7000L));
        assertThat(table.absent()).isEqualTo(expected.tailMap(7001L).size());
        assertThat(old.size()).isEqualTo(oldSize - expected.headMap(7001L).size());
        assertThat(old.ceiling(600).number()).isGreaterThan(7000);
    }

    @Test
    void numbersMayBeFurtherApartThanAnInt() {
        for (long number : new long[] {1, 1L << 31, (1L << 31) + 1, (1L << 32) + 1, 1L << 60}) {
            table.add(record(number));
        }

        assertSameRecords();
        assertThat(table.get((1L << 33) + 1)).isNull();
        assertThat(table.ceiling((1L << 33) + 1).number()).isEqualTo(1L << 60);
    }
}
