package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemsTest {
    private static List<Object> rows(String forEach, String value, String payload) {
        return Expression.collection(forEach).items(new Variables(payload.getBytes(UTF_8), name -> null)).stream()
                .map(new Expression(value, true)::evaluate)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        payload; [key, item]; [5, null]; [[0,5],[1,null]]
        payload; [key, item.v]; {"b": {"v": 1}, "a": {"v": 2}}; [["b",1],["a",2]]
        payload.v; payload.t[key] + item; {"t": [10, 20], "v": [1, 2]}; [11,22]
        payload.filter(item, item > 1); [7].map(item, item + key); [1, 2, 3]; [[7],[8]]
        payload.?v; item; {}; []
        payload; item; null; []
        """)
    void eachItemHasItsKeyAndValue(String forEach, String value, String payload, String expected) {
        assertThat(Values.json(rows(forEach, value, payload))).isEqualTo(expected);
    }

    @Test
    void onlyACollectionHasItems() {
        assertThatThrownBy(() -> Expression.collection("text")).hasMessage("expected a list or a map");
        assertThatThrownBy(() -> rows("payload", "item", "1")).hasMessage("expected a list or a map");
    }

    @Test
    void theItemsOfAMessageAreBoundedTogether() {
        String most = "[" + "0,".repeat(9999) + "0]";
        assertThat(rows("payload", "item + payload[key]", most)).hasSize(10_000);
        assertThatThrownBy(() -> rows("payload + [0]", "item", most)).hasMessageContaining("10001 items");
        assertThatThrownBy(() -> rows("payload", "size(text)", most)).hasMessageContaining("cost limit");
    }
}
