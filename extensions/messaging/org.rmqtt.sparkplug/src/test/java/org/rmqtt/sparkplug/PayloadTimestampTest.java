package org.rmqtt.sparkplug;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PayloadTimestampTest {
    private static final HexFormat HEX = HexFormat.of();

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "first field, 0801 1202 0805, 08ac02 1202 0805",
        "last field, 1202 0805 08ffffffffffffffffff01, 08ac02 1202 0805",
        "absent, 1202 0805, 08ac02 1202 0805",
        "repeated, 0801 1803 0802, 08ac02 1803",
        "beside extensions, 31 0808080808080808 3d 08080808 0801, 08ac02 31 0808080808080808 3d 08080808"
    })
    void replacesOnlyTheTopLevelTimestamp(String name, String payload, String expected) {
        assertThat(PayloadTimestamp.replace(bytes(payload), 300))
                .hasValueSatisfying(actual -> assertThat(actual).isEqualTo(bytes(expected)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "empty, ''",
        "truncated varint, 0880",
        "overlong varint, 08 ffffffffffffffffffff01",
        "truncated field, 1205 00",
        "negative length, 12 ffffffffffffffffff01",
        "length beyond 32 bits, 12 8080808010",
        "field number 0, 0000",
        "JSON, 7b7d"
    })
    void doesNotRewriteAMalformedPayload(String name, String payload) {
        assertThat(PayloadTimestamp.replace(bytes(payload), 300)).isEmpty();
    }

    private static byte[] bytes(String hex) {
        return HEX.parseHex(hex.replace(" ", ""));
    }
}
