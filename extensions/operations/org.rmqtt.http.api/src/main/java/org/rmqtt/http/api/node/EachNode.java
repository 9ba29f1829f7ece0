package org.rmqtt.http.api.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;

/** Makes a change on several nodes, and says how it went on each. */
public record EachNode(NodeQueries queries) {
    private static final String UNPERSISTED = "not_persisted";

    /** A node's answer if the change is in effect there, but not on its disk. The request succeeds, and reports an error for that node. */
    static JsonElement unpersisted(String reason) {
        return Json.of(UNPERSISTED, reason);
    }

    /** The reason in an {@link #unpersisted} answer; empty for any other. */
    public static Optional<String> unpersistedReason(JsonElement answer) {
        return answer instanceof JsonObject fields && fields.has(UNPERSISTED)
                ? Optional.of(fields.get(UNPERSISTED).getAsString())
                : Optional.empty();
    }

    /**
     * Does the same on some nodes; says of each how it went. It is an error if it went wrong on all. This node comes last: a
     * change may cut it off from one that has not answered yet.
     */
    public CompletionStage<Reply> change(List<Long> nodes, Change change) {
        Map<Long, CompletableFuture<JsonObject>> rows = new TreeMap<>();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        nodes.stream()
                .filter(node -> node != queries.self())
                .forEach(node -> rows.put(node, row(node, change.on(node), failures)));
        if (nodes.contains(queries.self())) {
            CompletableFuture<Void> others =
                    CompletableFuture.allOf(rows.values().toArray(CompletableFuture[]::new));
            rows.put(
                    queries.self(),
                    row(queries.self(), others.thenCompose(done -> change.on(queries.self())), failures));
        }
        return CompletableFuture.allOf(rows.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    if (failures.size() == nodes.size()) {
                        Throwable first = failures.get(0);
                        int status = first.getCause() instanceof ApiException known ? known.status() : 500;
                        throw new ApiException(status, "the change failed on every node: " + Failures.reason(first));
                    }
                    JsonObject json = new JsonObject();
                    json.add(
                            "nodes",
                            Json.array(rows.values().stream()
                                    .map(CompletableFuture::join)
                                    .toList()));
                    return Reply.json(json);
                });
    }

    private static CompletableFuture<JsonObject> row(
            long node, CompletionStage<JsonElement> change, List<Throwable> failures) {
        return change.toCompletableFuture().handle((answer, failure) -> {
            JsonObject row = new JsonObject();
            row.addProperty("node_id", node);
            Optional<String> unpersisted = unpersistedReason(answer);
            if (unpersisted.isPresent()) {
                row.addProperty("error", unpersisted.get());
            } else if (failure == null) {
                row.addProperty("result", "ok");
            } else {
                row.addProperty("error", Failures.reason(failure));
                failures.add(failure);
            }
            return row;
        });
    }

    /** What is done on one node. */
    public interface Change {
        CompletionStage<JsonElement> on(long node);
    }
}
