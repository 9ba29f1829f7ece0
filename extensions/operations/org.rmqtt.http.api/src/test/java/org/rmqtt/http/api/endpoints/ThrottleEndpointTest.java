package org.rmqtt.http.api.endpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.api.throttle.ThrottleReason.FAN_OUT;
import static org.rmqtt.api.throttle.ThrottleReason.HANDSHAKES;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

class ThrottleEndpointTest {
    private static final List<ThrottledClient> LOCAL = List.of(
            new ThrottledClient(null, null, null, HANDSHAKES, 3, 0.9, 0, 0),
            new ThrottledClient("pump", null, null, FAN_OUT, 3, 0.1, 0, 0));

    private final NodeQueries queries = new NodeQueries(1, null, new TaskFigures(null, null));

    private JsonObject get(Map<String, String> query) {
        List<Endpoint> all = new ArrayList<>();
        new ThrottleEndpoint(queries, () -> LOCAL).addTo(all);
        Request request = new Request(Map.of(), query, null, null, null, "", 1000, null);
        String body =
                all.get(0).handler().apply(request).toCompletableFuture().join().text();
        return JsonParser.parseString(body).getAsJsonObject();
    }

    private static List<Double> scores(JsonObject reply) {
        return Json.rows(reply.get("items"))
                .map(row -> row.get("score").getAsDouble())
                .toList();
    }

    @Test
    void filtersBeforeItLimits() {
        assertThat(scores(get(Map.of("limit", "1")))).containsExactly(0.9);
        assertThat(scores(get(Map.of("limit", "1", "clientid", "pump")))).containsExactly(0.1);
        assertThat(scores(get(Map.of("limit", "1", "reason", "fan_out")))).containsExactly(0.1);
        assertThat(scores(get(Map.of("clientid", "pump", "reason", "handshakes"))))
                .isEmpty();
    }

    @Test
    void rejectsAnUnknownReason() {
        assertThatThrownBy(() -> get(Map.of("reason", "flood"))).hasMessageContaining("must be one of packet_flood,");
    }

    private void answerWith(Map<Long, String> peers) {
        queries.use((PeerNetwork) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PeerNetwork.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "peers" -> Set.copyOf(peers.keySet());
                    case "ask" ->
                        CompletableFuture.completedFuture(Json.bytes(JsonParser.parseString(peers.get(arguments[0]))));
                    default -> null;
                }));
    }

    @Test
    void ranksAcrossNodesAndNamesThoseThatCannotAnswer() {
        answerWith(Map.of(2L, "{answer: {items: [{score: 0.5}]}}", 3L, "{status: 400, error: unsupported}"));

        JsonObject reply = get(Map.of("limit", "2"));

        assertThat(scores(reply)).containsExactly(0.9, 0.5);
        assertThat(reply.get("errors")).isEqualTo(JsonParser.parseString("[{node_id: 3, error: unsupported}]"));
    }
}
