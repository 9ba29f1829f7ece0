package org.rmqtt.bridge.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentIdsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000})
    void itHasTheLastWindowAndNoIdThatWasNotAdded(int extra) {
        RecentIds ids = new RecentIds();
        long last = 3L * RecentIds.WINDOW + extra;
        LongStream.rangeClosed(1, last).forEach(ids::add);
        assertThat(LongStream.rangeClosed(last - RecentIds.WINDOW + 1, last + 1000)
                        .filter(ids::contains)
                        .count())
                .isEqualTo(RecentIds.WINDOW);
        assertThat(ids.contains(1)).isFalse();
    }
}
