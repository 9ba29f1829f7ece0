package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.BridgeActions;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.EachNode;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.RemovedBridges;

/** The bridges of all nodes, each as one row. */
public record BridgeEndpoints(NodeQueries queries, ClusterChanges changes) {
    private static final String ONE = "/bridges/{plugin}/{name}";
    /** The state of a bridge is the first of these that a node has. */
    private static final List<String> STATES =
            List.of("down", "connecting", "connected", "paused", "standby", "disabled", RemovedBridges.STATE);

    private static final NodeRows ROWS = new NodeRows(
            row -> row.get("plugin") + " " + row.get("name"),
            Comparator.comparingInt(row -> STATES.indexOf(row.get("state").getAsString())),
            Set.of("queue_age_seconds", "latency_millis"));

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/bridges",
                "get_bridges",
                "Lists all bridges, with their status on each node",
                List.of(),
                request -> rows().thenApply(rows -> Reply.json(Json.array(rows)))));
        all.add(new Endpoint(
                "GET",
                ONE,
                "get_bridge",
                "Returns the status of a bridge",
                List.of(),
                request -> row(request).thenApply(Reply::json)));
        all.add(new Endpoint(
                "GET",
                ONE + "/health",
                "check_bridge",
                "Returns 200 if the bridge is connected or paused, otherwise 503",
                List.of(),
                request -> row(request)
                        .thenApply(row -> Reply.json(
                                row.get("state").getAsString().matches("connected|paused") ? 200 : 503, row))));
        all.add(new Endpoint(
                "PUT",
                ONE + "/pause",
                "pause_bridge",
                "Pauses a bridge on all nodes; messages are still queued",
                List.of(),
                request -> change(request, "bridge.pause")));
        all.add(new Endpoint(
                "PUT", ONE + "/resume", "resume_bridge", "Resumes a paused bridge", List.of(), this::resume));
        all.add(new Endpoint(
                "DELETE",
                ONE + "/queue",
                "drop_bridge_queue",
                "Discards the queued messages of a bridge",
                List.of(),
                this::drop));
        all.add(new Endpoint(
                "PUT",
                ONE + "/skip",
                "skip_bridge_message",
                "Moves the oldest failed message of a bridge to its dead letters",
                List.of(),
                this::skip));
        all.add(new Endpoint(
                "PUT",
                ONE + "/test",
                "test_bridge",
                "Opens a separate test connection for a bridge on each node",
                List.of(),
                this::test));
        new DeadLetterEndpoints(queries, "bridge", this::row, _ -> {}).addTo(all, ONE, "dead_letters");
    }

    private CompletionStage<List<JsonObject>> rows() {
        return queries.askAll("bridges").thenApply(ROWS::merge);
    }

    private CompletionStage<JsonObject> row(Request request) {
        String plugin = request.path("plugin");
        String name = request.path("name");
        return rows().thenApply(rows -> rows.stream()
                .filter(row -> BridgeActions.describes(row, plugin, name))
                .findFirst()
                .orElseThrow(() -> BridgeActions.missing(plugin, name)));
    }

    private CompletionStage<List<Long>> nodes(Request request) {
        return row(request)
                .thenApply(row -> row.getAsJsonArray("nodes").asList().stream()
                        .map(node -> node.getAsJsonObject().get("node_id").getAsLong())
                        .toList());
    }

    private static JsonObject named(Request request) {
        return Json.GSON.toJsonTree(request.path()).getAsJsonObject();
    }

    private CompletionStage<Reply> change(Request request, String what) {
        String plugin = request.path("plugin");
        return nodes(request).thenCompose(nodes -> {
            Supplier<CompletionStage<Reply>> direct = () -> changes.barrier()
                    .await(
                            new EachNode(queries).change(nodes, node -> queries.ask(node, what, named(request))),
                            plugin,
                            true);
            if (!nodes.contains(queries.self())) {
                return direct.get();
            }
            return queries.ask(queries.self(), "bridge.pause.key", named(request))
                    .thenApply(JsonElement::getAsString)
                    .thenCompose(key -> changes.isShared(ClusterConfig.SETTINGS, plugin + "/" + key)
                            ? changes.configure(request.caller(), plugin, Json.of(key, what.equals("bridge.pause")))
                            : direct.get());
        });
    }

    private CompletionStage<Reply> resume(Request request) {
        return request.path("plugin").equals(LinkIds.PLUGIN)
                ? queries.askAll(BridgeActions.RELEASE, named(request))
                        .thenCompose(answers -> change(request, "bridge.resume"))
                : change(request, "bridge.resume");
    }

    private CompletionStage<Reply> drop(Request request) {
        return nodes(request)
                .thenCompose(nodes -> NodeRows.total(queries, nodes, "bridge.drop", named(request)))
                .thenApply(count -> Reply.json(Json.figures(Map.of("dropped", count))));
    }

    private CompletionStage<Reply> skip(Request request) {
        return row(request)
                .thenApply(row -> Json.rows(row.get("nodes"))
                        .filter(node -> !node.get("state").getAsString().equals("standby"))
                        .map(node -> node.get("node_id").getAsLong())
                        .toList())
                .thenCompose(nodes -> NodeRows.total(queries, nodes, "bridge.skip", named(request)))
                .thenApply(count -> Reply.json(Json.of("skipped", count)));
    }

    private CompletionStage<Reply> test(Request request) {
        return nodes(request).thenCombine(queries.askAll("bridge.test", named(request)), (nodes, answers) -> {
            JsonObject json = new JsonObject();
            json.addProperty("ok", true);
            JsonArray rows = new JsonArray();
            for (long node : nodes) {
                String error = Endpoints.element(answers.getOrDefault(node, "the node has left the cluster"))
                        .getAsString();
                JsonObject row = Json.figures(Map.of("node_id", node));
                row.addProperty(error.isEmpty() ? "result" : "error", error.isEmpty() ? "ok" : error);
                json.addProperty("ok", json.get("ok").getAsBoolean() && error.isEmpty());
                rows.add(row);
            }
            json.add("nodes", rows);
            return Reply.json(json);
        });
    }
}
