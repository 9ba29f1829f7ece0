package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * Lists, retries and purges the dead letters of a bridge or a queue.
 *
 * @param kind {@code bridge} or {@code queue}
 * @param status the status of the one that a request names, with a row for each node
 * @param retryCheck throws if that status does not permit a retry
 */
record DeadLetterEndpoints(
        NodeQueries queries,
        String kind,
        Function<Request, CompletionStage<JsonObject>> status,
        Consumer<JsonObject> retryCheck) {
    private static final String COUNT = "dead_letters";
    private static final int DEFAULT_ROWS = 100;
    private static final int DEFAULT_PAYLOAD_BYTES = 4096;

    /** Adds the endpoints below the path of their owner. Their names end in {@code noun}. */
    void addTo(List<Endpoint> all, String ownerPath, String noun) {
        String path = ownerPath + "/dead-letters";
        all.add(new Endpoint(
                "GET",
                path,
                "get_" + noun,
                "Lists the oldest dead letters of a " + kind,
                List.of("letter", "limit", "max_payload"),
                this::list));
        all.add(new Endpoint(
                "PUT",
                path + "/retry",
                "retry_" + noun,
                "Sends one or all dead letters of a " + kind + " again",
                List.of("letter"),
                this::retry));
        all.add(new Endpoint(
                "DELETE",
                path,
                "purge_" + noun,
                "Deletes one or all dead letters of a " + kind,
                List.of("letter"),
                request -> status.apply(request)
                        .thenCompose(owner -> count(request, owner, ".letters.purge", "dropped"))));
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

    /** The responses of the nodes that have dead letters. */
    private CompletionStage<Stream<JsonElement>> ask(JsonObject owner, String what, JsonObject query) {
        CompletionStage<Stream<JsonElement>> none = CompletableFuture.completedFuture(Stream.empty());
        return Json.rows(owner.get("nodes"))
                .filter(node -> node.has(COUNT))
                .map(node -> queries.ask(node.get("node_id").getAsLong(), kind + what, query)
                        .thenApply(Stream::of))
                .reduce(none, (one, other) -> one.thenCombine(other, Stream::concat));
    }

    private CompletionStage<Reply> list(Request request) {
        int limit = request.limit(DEFAULT_ROWS);
        JsonObject query = query(request);
        query.addProperty("limit", limit);
        query.addProperty("max_payload", request.number("max_payload", DEFAULT_PAYLOAD_BYTES, 0, Integer.MAX_VALUE));
        return status.apply(request)
                .thenCompose(owner -> ask(owner, ".letters", query).thenApply(answers -> {
                    List<JsonObject> rows = answers.flatMap(Json::rows)
                            .sorted(Comparator.comparingLong(
                                    row -> row.get("rejected_at").getAsLong()))
                            .limit(limit)
                            .toList();
                    long total = owner.has(COUNT) ? owner.get(COUNT).getAsLong() : 0;
                    return Reply.json(Json.of("total", Math.max(total, rows.size()), "items", Json.array(rows)));
                }));
    }

    private CompletionStage<Reply> retry(Request request) {
        return status.apply(request).thenCompose(owner -> {
            retryCheck.accept(owner);
            return count(request, owner, ".letters.retry", "retried");
        });
    }

    private CompletionStage<Reply> count(Request request, JsonObject owner, String what, String field) {
        return ask(owner, what, query(request)).thenApply(answers -> {
            long count = answers.mapToLong(JsonElement::getAsLong).sum();
            if (count == 0 && request.text("letter") != null) {
                throw ApiException.missing("unknown dead letter " + request.text("letter"));
            }
            return Reply.json(Json.figures(Map.of(field, count)));
        });
    }
}
