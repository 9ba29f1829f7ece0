package org.rmqtt.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackedLongsTest {
    private final PackedLongs list = new PackedLongs();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 31, 33, 62, 63, 64})
    void itIsAListOfAnyValues(int noiseBits) {
        Random random = new Random(noiseBits);
        List<Long> expected = new ArrayList<>();
        long base = random.nextLong();
        for (int step = 0; step < 1500; step++) {
            int action = expected.isEmpty() ? 0 : random.nextInt(100);
            int index = action < 60 ? expected.size() : random.nextInt(expected.size());
            long value = base - 1000L * index + (random.nextLong() >> (Long.SIZE - noiseBits));
            if (action < 60) {
                list.add(value);
                expected.add(value);
            } else if (action < 95) {
                list.set(index, value);
                expected.set(index, value);
            } else if (action < 99) {
                list.trim();
            } else {
                list.truncate(index);
                expected.subList(index, expected.size()).clear();
            }

            assertThat(IntStream.range(0, list.size()).mapToObj(list::get).toList())
                    .isEqualTo(expected);
        }
    }

    @Test
    void valuesWithAConstantStepTakeNoArray() {
        LongStream.range(0, PackedLongs.BLOCK).forEach(i -> list.add((1L << 60) + 12_345 * i));

        assertThat(list.heapBytes()).isEqualTo(new PackedLongs().heapBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, PackedLongs.BLOCK, 3 * PackedLongs.BLOCK + 1})
    void aLongListFindsItsValuesInEveryBlock(int size) {
        LongList squares = new LongList();
        LongStream.range(0, size).forEach(i -> squares.add(i * i));

        for (int i = 0; i < size; i++) {
            assertThat(squares.get(i)).isEqualTo((long) i * i);
            assertThat(squares.ceiling((long) i * i)).isEqualTo(i);
            assertThat(squares.ceiling((long) i * i + 1)).isEqualTo(i + 1);
        }
        assertThat(squares.ceiling(Long.MAX_VALUE)).isEqualTo(size);
    }
}
