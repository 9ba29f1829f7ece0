package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.Drain;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints of nodes and their clients, by RMQTT's paths. */
public final class Endpoints {
    private final NodeQueries queries;
    private final List<Endpoint> all = new ArrayList<>();

    public Endpoints(NodeQueries queries, ClientEndpoints clients, MqttEndpoints mqtt, AccessEndpoints access) {
        this.queries = queries;
        node(
                "brokers",
                "broker",
                "Lists the version and uptime of all nodes",
                "Returns the version and uptime of a node");
        node(
                "nodes",
                "node",
                "Lists all nodes with their load, memory and disk usage",
                "Returns the load, memory and disk usage of a node");
        get(
                "/features",
                "get_features",
                "Lists the features of all nodes, and those that differ between nodes",
                request -> features());
        get(
                "/features/{id}",
                "get_features_of_node",
                "Lists the features of a node",
                request -> json(one(request, "features").thenApply(features -> featuresOf(request.node(), features))));
        get("/health/check", "check_health", "Checks the health of all nodes", request -> health());
        get(
                "/health/check/{id}",
                "check_health_of_node",
                "Checks the health of a node; returns 503 if it is unhealthy",
                this::nodeHealth);
        get(
                "/health/live",
                "is_live",
                "Liveness probe: returns 503 while an event loop is stuck, otherwise 200",
                request -> queries.ask(queries.self(), "live")
                        .thenApply(isLive ->
                                isLive.getAsBoolean() ? Reply.text("ok") : new Reply(503, "text/plain", "not live")));
        get(
                "/health/ready",
                "is_ready",
                "Readiness probe: returns 200 if this node serves clients, otherwise 503",
                request -> readiness().thenApply(Endpoints::yesOrNo));
        get(
                "/health/replicated",
                "is_replicated",
                "Startup probe: returns 200 if this node is ready and no data is under-replicated, otherwise 503",
                request -> readiness().thenCompose(this::replicated));
        for (String what : List.of("cluster", "listeners")) {
            get(
                    "/" + what,
                    "get_" + what,
                    "Returns the " + what + " as reported by each node",
                    request -> queries.askAll(what).thenApply(answers -> {
                        JsonArray rows = new JsonArray();
                        answers.forEach((node, answer) ->
                                rows.add(answer instanceof JsonElement json ? json : nodeObject(node, answer)));
                        return Reply.json(rows);
                    }));
        }
        new HostsEndpoint(queries).addTo(all);
        clients.addTo(all);
        mqtt.addTo(all);
        access.addTo(all);
        new ClusterEndpoints(queries).addTo(all);
    }

    public List<Endpoint> all() {
        return all;
    }

    private void get(String path, String name, String description, Endpoint.Handler handler, String... query) {
        all.add(new Endpoint("GET", path, name, description, List.of(query), handler));
    }

    static CompletionStage<Reply> done(JsonElement json) {
        return CompletableFuture.completedFuture(Reply.json(json));
    }

    static CompletionStage<Reply> json(CompletionStage<JsonElement> answer) {
        return answer.thenApply(json -> json instanceof JsonPrimitive word && word.isString()
                ? Reply.text(word.getAsString())
                : Reply.json(json));
    }

    private CompletionStage<JsonElement> one(Request request, String what) {
        return queries.ask(request.node(), what);
    }

    /** The endpoint that lists all of them. It reads the list at each request. */
    public static Endpoint index(List<Endpoint> all) {
        return new Endpoint("GET", "", "get_apis", "Lists all endpoints", List.of(), request -> done(list(all)));
    }

    private static JsonArray list(List<Endpoint> all) {
        JsonArray list = new JsonArray();
        for (Endpoint endpoint : all) {
            JsonObject json = new JsonObject();
            json.addProperty("path", "/api/v1" + endpoint.path());
            json.addProperty("name", endpoint.name());
            json.addProperty("method", endpoint.method());
            json.addProperty("descr", endpoint.description());
            list.add(json);
        }
        return list;
    }

    /** What each node says, in a list; the text of what went wrong in the place of one that says nothing. */
    private void node(String path, String what, String allDescription, String oneDescription) {
        get(
                "/" + path,
                "get_" + path,
                allDescription,
                request -> queries.askAll(what)
                        .thenApply(answers -> Reply.json(Json.array(answers.values().stream()
                                .map(Endpoints::element)
                                .toList()))));
        get("/" + path + "/{id}", "get_" + what, oneDescription, request -> json(one(request, what)));
    }

    static JsonElement element(Object answer) {
        return answer instanceof JsonElement json ? json : new JsonPrimitive(answer.toString());
    }

    // ---- features and health

    /** RMQTT's fields, and each feature at the top level too, where earlier releases have it. */
    private JsonElement featuresOf(long node, JsonElement features) {
        JsonObject json = nodeObject(node, features);
        json.add("features", features);
        features.getAsJsonObject().asMap().forEach(json::add);
        return json;
    }

    private CompletionStage<Reply> features() {
        return queries.askAll("features").thenApply(answers -> {
            JsonArray nodes = new JsonArray();
            Map<String, Map<String, List<Long>>> values = new LinkedHashMap<>();
            answers.forEach((node, answer) -> {
                JsonObject json = nodeObject(node, answer);
                if (answer instanceof JsonObject features) {
                    json.add("features", features);
                    features.entrySet()
                            .forEach(entry -> values.computeIfAbsent(entry.getKey(), name -> new LinkedHashMap<>())
                                    .computeIfAbsent(entry.getValue().toString(), value -> new ArrayList<>())
                                    .add(node));
                }
                nodes.add(json);
            });
            JsonArray conflicts = new JsonArray();
            values.forEach((feature, byValue) -> {
                if (byValue.size() > 1) {
                    conflicts.add(conflict(feature, byValue));
                }
            });
            JsonObject json = new JsonObject();
            json.addProperty("consistent", conflicts.isEmpty());
            json.addProperty("node_count", nodes.size());
            json.add("conflicts", conflicts);
            json.add("nodes", nodes);
            return Reply.json(json);
        });
    }

    private static JsonObject conflict(String feature, Map<String, List<Long>> byValue) {
        JsonArray values = new JsonArray();
        byValue.forEach((value, nodes) -> {
            JsonObject json = new JsonObject();
            json.add("value", Json.GSON.fromJson(value, JsonElement.class));
            json.add("node_ids", Json.GSON.toJsonTree(nodes));
            values.add(json);
        });
        JsonObject json = new JsonObject();
        json.addProperty("feature", feature);
        json.add("values", values);
        return json;
    }

    private JsonObject nodeObject(long node, Object answer) {
        JsonObject json = new JsonObject();
        json.addProperty("node_id", node);
        json.addProperty("node_name", queries.name(node));
        if (!(answer instanceof JsonElement)) {
            json.addProperty("error", answer.toString());
        }
        return json;
    }

    private CompletionStage<Reply> health() {
        return queries.askAll("health").thenApply(answers -> {
            JsonArray nodes = new JsonArray();
            List<String> troubles = new ArrayList<>();
            answers.forEach((node, answer) -> {
                JsonObject json = answer instanceof JsonObject known ? known : new JsonObject();
                if (!(answer instanceof JsonObject)) {
                    json.addProperty("node_id", node);
                    json.addProperty("running", false);
                    json.addProperty("leader_id", 0);
                    json.addProperty("descr", answer.toString());
                }
                if (!json.get("running").getAsBoolean()) {
                    troubles.add("node " + node + ": " + json.get("descr").getAsString());
                }
                nodes.add(json);
            });
            JsonObject json = new JsonObject();
            json.addProperty("running", troubles.isEmpty());
            json.addProperty("descr", troubles.isEmpty() ? "ok" : String.join("; ", troubles));
            json.add("nodes", nodes);
            return Reply.json(json);
        });
    }

    private CompletionStage<Reply> nodeHealth(Request request) {
        return status(one(request, "health"), "running");
    }

    private CompletionStage<Reply> readiness() {
        return status(queries.ask(queries.self(), "health"), "ready");
    }

    private static CompletionStage<Reply> status(CompletionStage<JsonElement> health, String field) {
        return health.thenApply(
                json -> Reply.json(json.getAsJsonObject().get(field).getAsBoolean() ? 200 : 503, json));
    }

    /** A stuck event loop makes the node unhealthy, and would never answer the second query. */
    private CompletionStage<Reply> replicated(Reply health) {
        return health.status() == 200
                ? queries.ask(queries.self(), "cluster").thenApply(cluster -> replicated(health, cluster))
                : CompletableFuture.completedFuture(yesOrNo(health));
    }

    private static Reply replicated(Reply health, JsonElement cluster) {
        JsonObject metrics = cluster.getAsJsonObject().getAsJsonObject("figures");
        boolean isReplicated = metrics.entrySet().stream()
                .noneMatch(metric -> Drain.countsUnreplicated(metric.getKey())
                        && metric.getValue().getAsLong() > 0);
        return isReplicated ? yesOrNo(health) : new Reply(503, "text/plain", "not replicated");
    }

    private static Reply yesOrNo(Reply health) {
        return new Reply(health.status(), "text/plain", health.status() == 200 ? "ok" : "not ready");
    }
}
