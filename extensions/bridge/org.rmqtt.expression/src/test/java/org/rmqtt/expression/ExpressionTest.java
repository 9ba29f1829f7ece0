package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionTest {
    private static Variables message(byte[] payload) {
        return new Variables(
                payload, Map.<String, Object>of("levels", List.of("plant", "7"), "timestamp", Instant.EPOCH)::get);
    }

    private static String evaluate(String source, String payload) {
        return Values.json(new Expression(source).evaluate(message(payload.getBytes(UTF_8))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        payload > 30; 30.5; true
        payload.v > 30.5; {"v": 31}; true
        [payload.v > 30, payload.v >= 30, payload.v < 30, 30 < payload.v, payload.v > 30.0]; {"v": NaN}; [false,false,false,false,false]
        payload.v == 31; {"v": 31}; true
        payload.v / 10; {"v": 215}; 21.5
        payload.v * 1.8 + 32; {"v": 100}; 212
        double(payload.v); {"v": "21.5"}; 21.5
        payload.v; {"v": -Infinity}; null
        payload.v; {"v": 9007199254740993}; 9007199254740993
        payload.?v; {}; null
        [type(payload) == map, type(payload.a) == list, payload == {'a': [1]}, 'a' in payload, 1 in payload.a]; {"a": [1]}; [true,true,true,true,true]
        [payload.map(k, k), payload.a + payload.a, payload.?a[?0], payload[?'b'], optional.ofNonZeroValue(payload.e)]; {"a": [1], "e": []}; [["a","e"],[1,1],1,null,null]
        ['%s'.format([payload]), payload.a.join('-'), payload.a == payload.b]; {"a": ["x"], "b": ["x"]}; ["{a: [x], b: [x]}","x",true]
        payload.v == null; {"v": null}; true
        has(payload.v) && payload.v > 30; {}; false
        payload.a[1].map(x, x * 2); {"a": [[], [1, 2]]}; [2,4]
        {'at': timestamp, 'id': levels[1], 'all': payload}; ["a\\"\\n", null]; {"at":"1970-01-01T00:00:00Z","id":"7","all":["a\\"\\n",null]}
        text.lowerAscii().split(','); ON,Off; ["on","off"]
        [size(bytes), bytes]; é; [2,"w6k="]
        time(payload); 1700000000.25; "2023-11-14T22:13:20.250Z"
        time(payload); "1700000000123"; "2023-11-14T22:13:20.123Z"
        time(payload); 1700000000123456789; "2023-11-14T22:13:20.123456789Z"
        time(text); 2023-11-14 23:13:20+0100; "2023-11-14T22:13:20Z"
        """)
    void payloadsAreReadAsDevicesSendThem(String source, String payload, String result) {
        assertThat(evaluate(source, payload)).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        payload.v; {}; key 'v' is not present
        payload.v > 30; {"v": "31"}; wrong type of value for >
        payload; 21,5; the payload is not JSON
        payload; {"v":; the payload is not JSON
        payload; 1 2; more than one value
        levels[2]; 1; out of bounds
        time(text); 2023-11-14T22:13:20; has no offset
        """)
    void aPayloadThatDoesNotFitHasAReason(String source, String payload, String reason) {
        assertThatThrownBy(() -> evaluate(source, payload))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        1 < paylod.v; undeclared reference to 'paylod' at column 5
        topic > 3; no matching overload
        topic; true or false
        item.v > 1; local.for_each
        time(text, 'Berlin') > timestamp; unknown time zone
        topic.matches('('); missing closing
        text.replace('a', text) == ''; must be a literal
        """)
    void mistakesAreFoundAtCompileTime(String source, String reason) {
        assertThatThrownBy(() -> Expression.condition(source)).hasMessageContaining(reason);
    }

    @Test
    void thePayloadIsParsedOnceAndOnlyIfNeeded() {
        Variables binary = message(new byte[] {(byte) 0xFF});
        assertThat(new Expression("size(bytes) == 1 || payload.v").test(binary)).isTrue();
        assertThatThrownBy(() -> new Expression("payload").evaluate(binary))
                .hasMessage("the payload is not valid UTF-8");
        Variables json = message("\uFEFF[1]\0".getBytes(UTF_8));
        assertThat(json.find("payload")).containsSame(json.find("payload").orElseThrow());
    }

    @Test
    void costIsBounded() {
        String megabyte = "[" + "0,".repeat(500_000) + "0]";
        assertThat(evaluate("size(payload)", megabyte)).isEqualTo("500001");
        assertThat(evaluate("size(payload.map(x, x + 1))", "[" + "0,".repeat(9000) + "0]"))
                .isEqualTo("9001");
        assertThatThrownBy(() -> evaluate("payload", "[".repeat(100_000))).hasMessageContaining("nesting depth");
        assertThatThrownBy(() -> evaluate("payload", "[" + "0,".repeat(5_000_000) + "0]"))
                .hasMessageContaining("exceeds a limit");
        assertThatThrownBy(() -> evaluate("payload.map(x, x)", megabyte)).hasMessageContaining("budget");
        assertThatThrownBy(() -> evaluate("size(payload.map(x, text + text)) > 0 || true", megabyte))
                .hasMessageContaining("cost limit");
    }
}
