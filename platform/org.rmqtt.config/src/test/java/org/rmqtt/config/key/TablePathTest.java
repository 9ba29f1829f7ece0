package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TablePathTest {
    @Test
    void theGapOfADeletedTableIsClosed() {
        assertThat(TablePath.withoutGaps(Map.of(
                        "a/bridges.2.name", "x", "a/bridges.10.name", "y", "b/bridges.1.name", "z", "a/other", "o")))
                .isEqualTo(Map.of(
                        "a/bridges.0.name", "x", "a/bridges.1.name", "y", "b/bridges.0.name", "z", "a/other", "o"));
    }
}
