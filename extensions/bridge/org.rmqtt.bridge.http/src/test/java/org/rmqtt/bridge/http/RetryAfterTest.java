package org.rmqtt.bridge.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryAfterTest {
    @ParameterizedTest
    @CsvSource({
        "120, 120",
        "'Thu, 01 Jan 1970 00:01:00 GMT', 50",
        "'Thu, 01 Jan 1970 00:00:00 GMT', 0",
        "999999999999, 3600",
        "'Thursday, 01-Jan-70 00:01:00 GMT', 50",
        "Thu Jan  1 00:01:00 1970, 50",
        "Sun Jan 11 00:01:00 1970, 3600",
        "0, 0",
        "99999999999999999999999, 3600",
        "soon, 0",
        "-1, 0",
        "'', 0"
    })
    void secondsAndDatesAreRead(String header, long seconds) {
        assertThat(RetryAfter.of(header, Instant.ofEpochMilli(10_900))).hasSeconds(seconds);
    }
}
