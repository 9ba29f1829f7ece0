package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * Lists, retries and purges the dead letters of a bridge.
 *
 * @param status the status of the bridge that a request names, with a row for each node
 */
record DeadLetterEndpoints(NodeQueries queries, Function<Request, CompletionStage<JsonObject>> status) {
    private static final String PATH = "/bridges/{plugin}/{name}/dead-letters";
    private static final String COUNT = "dead_letters";
    private static final int DEFAULT_ROWS = 100;
    private static final int DEFAULT_PAYLOAD_BYTES = 4096;

    void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                PATH,
                "get_dead_letters",
                "Lists the oldest dead letters of a bridge",
                List.of("letter", "limit", "max_payload"),
                this::list));
        all.add(new Endpoint(
                "PUT",
                PATH + "/retry",
                "retry_dead_letters",
                "Sends one or all dead letters of a bridge again",
                List.of("letter"),
                this::retry));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "purge_dead_letters",
                "Deletes one or all dead letters of a bridge",
                List.of("letter"),
                request -> status.apply(request)
                        .thenCompose(bridge -> count(request, bridge, "bridge.letters.purge", "dropped"))));
    }

    private static JsonObject query(Request request) {
        if (request.query().containsKey("letter") && request.text("letter") == null) {
            // it must not be taken for all
            throw ApiException.bad("query parameter letter is empty");
        }
        JsonObject query = Json.GSON.toJsonTree(request.path()).getAsJsonObject();
        query.addProperty("letter", Objects.requireNonNullElse(request.text("letter"), ""));
        return query;
    }

    /** The responses of the nodes that have dead letters; a node of an earlier release has none. */
    private CompletionStage<Stream<JsonElement>> ask(JsonObject bridge, String what, JsonObject query) {
        CompletionStage<Stream<JsonElement>> none = CompletableFuture.completedFuture(Stream.empty());
        return Json.rows(bridge.get("nodes"))
                .filter(node -> node.has(COUNT))
                .map(node -> queries.ask(node.get("node_id").getAsLong(), what, query)
                        .thenApply(Stream::of))
                .reduce(none, (one, other) -> one.thenCombine(other, Stream::concat));
    }

    private CompletionStage<Reply> list(Request request) {
        int limit = request.limit(DEFAULT_ROWS);
        JsonObject query = query(request);
        query.addProperty("limit", limit);
        query.addProperty("max_payload", request.number("max_payload", DEFAULT_PAYLOAD_BYTES, 0, Integer.MAX_VALUE));
        return status.apply(request)
                .thenCompose(bridge -> ask(bridge, "bridge.letters", query).thenApply(answers -> {
                    List<JsonObject> rows = answers.flatMap(Json::rows)
                            .sorted(Comparator.comparingLong(
                                    row -> row.get("rejected_at").getAsLong()))
                            .limit(limit)
                            .toList();
                    long total = bridge.has(COUNT) ? bridge.get(COUNT).getAsLong() : 0;
                    return Reply.json(Json.of("total", Math.max(total, rows.size()), "items", Json.array(rows)));
                }));
    }

    private CompletionStage<Reply> retry(Request request) {
        return status.apply(request).thenCompose(bridge -> {
            if (Json.rows(bridge.get("nodes")).anyMatch(node -> !node.has(COUNT))) {
                throw new ApiException(
                        409, "a node of an earlier release would drop the messages; finish the rolling update first");
            }
            return count(request, bridge, "bridge.letters.retry", "retried");
        });
    }

    private CompletionStage<Reply> count(Request request, JsonObject bridge, String what, String field) {
        return ask(bridge, what, query(request)).thenApply(answers -> {
            long count = answers.mapToLong(JsonElement::getAsLong).sum();
            if (count == 0 && request.text("letter") != null) {
                throw ApiException.missing("unknown dead letter " + request.text("letter"));
            }
            return Reply.json(Json.figures(Map.of(field, count)));
        });
    }
}
