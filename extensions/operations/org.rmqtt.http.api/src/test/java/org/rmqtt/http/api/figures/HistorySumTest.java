package org.rmqtt.http.api.figures;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistorySumTest {
    /** What a node says of 1 client at each of these seconds. */
    private static JsonObject node(long... seconds) {
        JsonArray data = new JsonArray();
        for (long second : seconds) {
            JsonObject row = new JsonObject();
            row.addProperty("ts", second * 1000);
            row.addProperty("connections.count", 1);
            data.add(row);
        }
        JsonObject json = new JsonObject();
        json.add("data", data);
        return json;
    }

    private static String rows(int limit, long now, Object... nodes) {
        StringBuilder text = new StringBuilder();
        HistorySum.rows(List.of(nodes), 5000, limit, now * 1000)
                .forEach(row -> text.append(row.getAsJsonObject().get("ts").getAsLong() / 1000)
                        .append('=')
                        .append(row.getAsJsonObject().get("connections.count").getAsLong())
                        .append(' '));
        return text.toString().strip();
    }

    @Test
    void aWindowThatIsNotOverIsARowWhenAllNodesHaveIt() {
        assertThat(rows(9, 23, node(11, 16, 21), node(14, 19))).isEqualTo("10=2 15=2");
        assertThat(rows(9, 23, node(11, 16, 21), node(14, 19, 22))).isEqualTo("10=2 15=2 20=2");
        assertThat(rows(9, 25, node(11, 16, 21), node(14, 19, 24))).isEqualTo("10=2 15=2 20=2");
    }

    @Test
    void whatALimitHasCutOffIsMissingInNoRow() {
        assertThat(rows(2, 23, node(11, 16, 21), node(9, 14, 19))).isEqualTo("10=2 15=2");
    }

    @Test
    void aNodeThatCameLaterOrDoesNotAnswerLeavesTheOthers() {
        assertThat(rows(9, 20, node(11, 16), node(16), "no answer")).isEqualTo("10=1 15=2");
    }
}
