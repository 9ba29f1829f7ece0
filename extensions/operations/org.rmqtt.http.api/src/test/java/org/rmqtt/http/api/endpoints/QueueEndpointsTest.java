package org.rmqtt.http.api.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class QueueEndpointsTest {
    private static Object row(String fields) {
        return JsonParser.parseString("[{name: jobs, " + fields + "}]");
    }

    @Test
    void theRowsOfAllNodesAddUpAndTheDispatcherDecides() {
        List<JsonObject> rows = QueueEndpoints.ROWS.merge(new TreeMap<>(Map.of(
                1L, row("node_id: 1, configured: false, dispatching_node: null, full: false"),
                2L,
                        row(
                                "node_id: 2, configured: true, dispatching_node: null, full: false, dead_letters: 4, delivered: 10"),
                3L, row("node_id: 3, configured: true, dispatching_node: 3, full: true, dead_letters: 0, delivered: 5"),
                4L, "node 4 is not responding")));

        assertThat(rows).hasSize(1);
        assertThat(rows.get(0).remove("nodes").getAsJsonArray()).hasSize(3);
        assertThat(rows.get(0))
                .isEqualTo(
                        JsonParser.parseString(
                                "{name: jobs, configured: true, dispatching_node: 3, full: true, dead_letters: 4, delivered: 15}"));
    }
}
