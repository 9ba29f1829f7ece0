package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeFactsTest {
    @ParameterizedTest
    @CsvSource({"21000, 116003, 21000", "21000, 1700000095000, 1700000000000", "9000000, 5495000, 5400000"})
    void theBootTimeFollowsAClockStep(long start, long now, long expected) {
        assertThat(NodeFacts.bootMillis(start, 95_000, now)).isEqualTo(expected);
    }
}
