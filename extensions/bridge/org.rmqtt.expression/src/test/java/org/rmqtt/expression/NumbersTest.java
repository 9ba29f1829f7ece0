package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NumbersTest {
    private static String evaluate(String source, String payload) {
        Variables message =
                new Variables(payload.getBytes(UTF_8), Map.<String, Object>of("timestamp", Instant.EPOCH)::get);
        Object result = new Expression(source).evaluate(message);
        return result == null ? "null" : Values.text(result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5",
                "-12345678",
                "12345678.5",
                "0.0001",
                "21.299999237060547",
                "9007199254740993",
                "-9223372036854775808",
                "18446744073709551615",
                "89000000000123456789",
                "100000000000000000000",
                "1000000000000000000000000",
                "-123456789012345678901234567890",
                "1700000000.123456789",
                "0.10000000000000001"
            })
    void aNumberKeepsItsDigits(String number) {
        String payload = "{\"n\":" + number + ",\"list\":[null," + number + "]}";
        assertThat(evaluate("payload.n", payload)).isEqualTo(number);
        assertThat(evaluate("payload", payload)).isEqualTo(payload);
        assertThat(evaluate("'meter-' + string(payload.n)", payload)).isEqualTo("meter-" + number);
        assertThat(evaluate("'%d%%%s'.format([payload.n, payload.list[1]])", payload))
                .isEqualTo(number + "%" + number);
        assertThat(evaluate("payload.list.filter(x, x != null) + [payload.?n.orValue(0)]", payload))
                .isEqualTo("[" + number + "," + number + "]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5.0", "21.50", "-0.00", "100.0", "0.0000001", "1.000000000000000000", "12345678.0"})
    void aDecimalKeepsItsZeros(String number) {
        String payload = "{\"n\":" + number + "}";
        assertThat(evaluate("string(payload.n)", payload)).isEqualTo(number);
        assertThat(evaluate("'%s'.format([payload.n])", payload)).isEqualTo(number);
        assertThat(evaluate("{'n': payload.n}", payload)).isEqualTo(payload);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        string(payload * 2); 12345678; 24691356
        string(double(payload)); 5; 5
        [string(1), string('a'), string(true), double(1), double('1.5'), uint(2), uint(payload)]; 3.9; ["1","a","true",1,1.5,2,3]
        payload / 2; 5; 2.5
        payload * 10; 1e25; 1.0E26
        [payload > 1, payload * 0, math.greatest([payload, 1.0]) == payload]; 89000000000123456789; [true,0,true]
        [payload % 2, payload % 2 == 1, 8 % payload, payload % 2.5, 7 % 2]; 7; [1,true,1,2,1]
        payload % 10; 89000000000123456789; 9
        payload % 10; 9007199254740993; 3
        uint(payload); 18446744073709551615; 18446744073709551615
        '%X %.1f'.format([payload, payload]); 255; FF 255.0
        payload.v[payload.i]; {"v": [4, 5], "i": 1}; 5
        time(payload); 1700000000.123456789; 2023-11-14T22:13:20.123456789Z
        payload; [007, .5, 5., +1, -0.0]; [7,0.5,5,1,-0.0]
        payload; [05.0, .50, +1.0]; [5.0,0.5,1.0]
        [string(payload), string(payload + 0), '%d'.format([payload])]; 5.0; ["5.0","5","5"]
        payload; 5.0; 5
        payload; {"t":21.5,"h":nan,"s":"a\\", nan"}; {"t":21.5,"h":null,"s":"a\\", nan"}
        payload; [NAN, -nan, -nan(ind), ovf,inf, NaN]; [null,null,null,null,null,null]
        payload.map(x, x > 0); [inf, -inf, +INF, -Infinity, nan]; [true,false,true,false,false]
        payload; nan; null
        double(payload.v); {"v": "nan"}; null
        """)
    void numbersBehaveAsExpected(String source, String payload, String result) {
        assertThat(evaluate(source, payload)).isEqualTo(result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nano", "[info]", "{nan: 1}", "[1nan]"})
    void otherWordsAreStillNotJson(String payload) {
        assertThatThrownBy(() -> evaluate("payload", payload)).hasMessageContaining("not JSON");
    }
}
