package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.QueueActions;

/** The work queues of the cluster, each as one row. */
public record QueueEndpoints(NodeQueries queries) {
    private static final String ONE = "/queues/{name}";
    private static final String DISPATCHER = "dispatching_node";

    /** A queue counts as configured while any node has it in its file. */
    static final NodeRows ROWS = new NodeRows(
            QueueEndpoints::name,
            Comparator.comparing(QueueEndpoints::isConfigured)
                    .thenComparing(QueueEndpoints::isDispatched)
                    .reversed(),
            Set.of("age_seconds", DISPATCHER));

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/queues",
                "get_queues",
                "Lists all work queues, with their metrics on each node",
                List.of(),
                request -> rows().thenApply(rows -> Reply.json(Json.array(rows)))));
        all.add(new Endpoint(
                "GET",
                ONE,
                "get_queue",
                "Returns the status of a work queue",
                List.of(),
                request -> row(request).thenApply(Reply::json)));
        all.add(new Endpoint(
                "DELETE",
                ONE,
                "delete_queue",
                "Deletes a work queue that is no longer configured, with its messages and dead letters",
                List.of(),
                request -> row(request).thenCompose(this::delete)));
        all.add(new Endpoint(
                "DELETE",
                ONE + "/messages",
                "purge_queue",
                "Deletes the messages of a work queue",
                List.of(),
                request -> row(request).thenCompose(queue -> count(queue, "queue.purge", "dropped"))));
        all.add(new Endpoint(
                "PUT",
                ONE + "/skip",
                "skip_queue_message",
                "Moves the message with the most failures to the dead letters of a work queue",
                List.of(),
                request -> row(request).thenCompose(queue -> count(queue, "queue.skip", "skipped"))));
        new DeadLetterEndpoints(queries, "queue", this::row, QueueEndpoints::requireDispatcher)
                .addTo(all, ONE, "queue_dead_letters");
    }

    private static String name(JsonObject row) {
        return row.get("name").getAsString();
    }

    private static boolean isConfigured(JsonObject row) {
        return row.get("configured").getAsBoolean();
    }

    private static boolean isDispatched(JsonObject row) {
        return !row.get(DISPATCHER).isJsonNull();
    }

    private CompletionStage<List<JsonObject>> rows() {
        return queries.askAll("queues").thenApply(ROWS::merge);
    }

    private CompletionStage<JsonObject> row(Request request) {
        String name = request.path("name");
        return rows().thenApply(rows -> rows.stream()
                .filter(row -> name(row).equals(name))
                .findFirst()
                .orElseThrow(() -> QueueActions.missing(name)));
    }

    /** Otherwise a request would report success without having had any effect. */
    private static void requireDispatcher(JsonObject queue) {
        if (!isConfigured(queue)) {
            throw new ApiException(409, "queue " + name(queue) + " is not configured; configure or delete it");
        }
        if (!isDispatched(queue)) {
            throw new ApiException(409, "no node dispatches queue " + name(queue) + "; try again after the failover");
        }
    }

    private CompletionStage<Reply> count(JsonObject queue, String what, String field) {
        requireDispatcher(queue);
        List<Long> nodes = Json.rows(queue.get("nodes"))
                .filter(QueueEndpoints::isDispatched)
                .map(node -> node.get("node_id").getAsLong())
                .toList();
        return NodeRows.total(queries, nodes, what, Json.of("name", name(queue)))
                .thenApply(count -> Reply.json(Json.of(field, count)));
    }

    private CompletionStage<Reply> delete(JsonObject queue) {
        if (isConfigured(queue)) {
            throw new ApiException(
                    409, "queue " + name(queue) + " is configured; first remove it from rmqtt-queue.toml on all nodes");
        }
        long node = Json.rows(queue.get("nodes"))
                .findFirst()
                .orElseThrow()
                .get("node_id")
                .getAsLong();
        return queries.ask(node, "queue.delete", Json.of("name", name(queue))).thenApply(Reply::json);
    }
}
