package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParserTest {
    private static Object evaluate(String source, String payload, String zone, String received) {
        Variables message = new Variables(
                payload.getBytes(UTF_8), Map.<String, Object>of("timestamp", Instant.parse(received))::get);
        return new Expression(source).evaluate(message.inZone(zone));
    }

    private static Object time(String payload, String zone) {
        return evaluate("time(payload)", payload, zone, "2026-12-29T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        "2026-12-29T14:30:00"; 2026-12-29T13:30:00Z
        "2026-07-01 14:30:00.25"; 2026-07-01T12:30:00.250Z
        "2026-12-29 14:30"; 2026-12-29T13:30:00Z
        "2026-12-29"; 2026-12-28T23:00:00Z
        "2026-03-29T02:30:00"; 2026-03-29T01:30:00Z
        "2026-12-29t14:30:00z"; 2026-12-29T14:30:00Z
        "2026-12-29 14:30:00 -05"; 2026-12-29T19:30:00Z
        "20261229T143000Z"; 2026-12-29T14:30:00Z
        "20261229143000"; 2026-12-29T13:30:00Z
        20261229143000; 2026-12-29T13:30:00Z
        20261229143000123; 2026-12-29T13:30:00.123Z
        202612291430; 2026-12-29T13:30:00Z
        20261229; 2026-12-28T23:00:00Z
        1701011200; 2023-11-26T15:06:40Z
        2001011200; 2033-05-29T20:26:40Z
        2001011200000; 2033-05-29T20:26:40Z
        2001011200000000; 2033-05-29T20:26:40Z
        1.7e9; 2023-11-14T22:13:20Z
        1; 1970-01-01T00:00:01Z
        """)
    void onlyLocalTimesAreInTheEntrysZone(String payload, Instant expected) {
        assertThat(time(payload, "Europe/Berlin")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"20261399143000", "99999999999", "-1", "1e99", "\"2026-02-30T00:00:00\"", "\"noon\"", "[1]"})
    void whatIsNoTimeIsRejected(String payload) {
        assertThatThrownBy(() -> time(payload, "UTC")).hasMessage("expected Unix time or ISO 8601");
    }

    @Test
    void aLocalTimeNeedsAZone() {
        assertThatThrownBy(() -> time("20261229143000", "")).hasMessageContaining("has no offset");
        assertThat(evaluate("time(text, '+08:00')", "2026-12-29 14:30", "Europe/Berlin", "2026-12-29T00:00:00Z"))
                .hasToString("2026-12-29T06:30:00Z");
    }

    @ParameterizedTest
    @CsvSource({"2026-10-25T00:30:02Z, 2026-10-25T00:30:00Z", "2026-10-25T01:29:58Z, 2026-10-25T01:30:00Z"})
    void theRepeatedHourIsTheOneNearerToTheReceipt(String received, Instant expected) {
        assertThat(evaluate("time(text)", "2026-10-25T02:30:00", "Europe/Berlin", received))
                .isEqualTo(expected);
    }
}
