package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sorted set is the judge. */
class DropsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 1000, (1L << 32) - 5000, 1L << 50})
    void numbersComeBackAsTheFewestRanges(long least) {
        Random random = new Random(least);
        TreeSet<Long> expected = new TreeSet<>();
        Drops drops = new Drops();
        Drops later = new Drops();
        for (int i = 0; i < 300; i++) {
            long from = least + random.nextInt(100_000);
            Drops into = random.nextBoolean() ? drops : later;
            LongStream.rangeClosed(from, from + random.nextInt(1 << random.nextInt(12)))
                    .forEach(number -> {
                        into.add(number);
                        expected.add(number);
                    });
        }
        drops.add(later);

        List<Long> found = new ArrayList<>();
        for (byte[] part : drops.encoded()) {
            Drops.decode(ByteBuffer.wrap(part), (from, to) -> {
                assertThat(List.of(from - 1, to + 1)).noneMatch(expected::contains);
                LongStream.rangeClosed(from, to).forEach(found::add);
            });
        }

        assertThat(found).isEqualTo(List.copyOf(expected));
        assertThat(LongStream.range(least, least + 110_000)
                        .filter(drops::has)
                        .boxed()
                        .toList())
                .isEqualTo(found);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 5000})
    void whatFollowsAllUpToANumberIsKept(long all) {
        Drops drops = new Drops();
        drops.add(all - 2);
        drops.addAllTo(all);
        drops.add(all + 2);

        List<Long> ends = new ArrayList<>();
        drops.forEach((from, to) -> ends.addAll(List.of(from, to)));

        assertThat(ends).containsExactly(1L, all, all + 2, all + 2);
    }
}
