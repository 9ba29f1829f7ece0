package org.rmqtt.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RejectionTest {
    private static Rejection read(String hex) {
        return Rejection.in(HexFormat.of().parseHex(hex));
    }

    @ParameterizedTest
    @CsvSource({
        "0a0908ac021204746f6f0a, 300, 'too '",
        "0a021205, 0, ''",
        "0a0208 05, 5, ''",
        "0a06120474657374, 0, test",
        "1001 0a020807, 7, ''",
        "0a0b 10011d00000000 0807 1200, 7, ''",
    })
    void readsWhatACollectorSays(String hex, long points, String reason) {
        assertThat(read(hex.replace(" ", ""))).isEqualTo(new Rejection(points, reason));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "<html>no collector</html>", "\n\u007f"})
    void whatIsNoSuchMessageSaysNothing(String body) {
        assertThat(Rejection.in(body.getBytes(StandardCharsets.UTF_8)).isEmpty())
                .isTrue();
    }

    @Test
    void aWarningWithoutRejectedPointsIsSomethingToSay() {
        assertThat(read("0a06120474657374").isEmpty()).isFalse();
    }
}
