package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.figures.HistoryReplicas;
import org.rmqtt.http.api.figures.HistorySum;
import org.rmqtt.http.api.figures.NodeFigures;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints for statistics, metrics and their past. */
public final class FigureEndpoints {
    /** As many as RMQTT gives. */
    private static final int HISTORY_ROWS = 1000;

    /** No history is longer. */
    private static final long MAX_MINUTES = 31 * 24 * 60;

    private static final long SUM_WINDOW_SECONDS = 5;

    private final NodeQueries queries;
    private final HistoryReplicas replicas;
    private final Executor executor;

    public FigureEndpoints(NodeQueries queries, HistoryReplicas replicas, Executor executor) {
        this.queries = queries;
        this.replicas = replicas;
        this.executor = executor;
    }

    private static Endpoint get(
            String path, String name, String description, Endpoint.Handler handler, String... query) {
        return new Endpoint("GET", path, name, description, List.of(query), handler);
    }

    public void addTo(List<Endpoint> all) {
        addInternals(all);
        for (String kind : List.of("stats", "metrics")) {
            all.add(get(
                    "/" + kind,
                    "get_" + kind,
                    "Returns the " + kind + " of each node",
                    request -> queries.askAll(kind).thenApply(answers -> {
                        JsonArray rows = new JsonArray();
                        answers.forEach((node, answer) -> rows.add(row(kind, node, answer)));
                        return Reply.json(rows);
                    })));
            all.add(get(
                    "/" + kind + "/sum",
                    "get_" + kind + "_sum",
                    "Returns the " + kind + " summed over all nodes",
                    request -> queries.askAll(kind).thenApply(answers -> Reply.json(sum(kind, answers)))));
            all.add(get(
                    "/" + kind + "/{id}",
                    "get_node_" + kind,
                    "Returns the " + kind + " of a node",
                    request -> queries.ask(request.node(), kind)
                            .thenApply(answer -> Reply.json(row(kind, request.node(), answer)))));
            String[] query = {"minutes", "hours", "days", "limit", "merge_window", "names"};
            all.add(get(
                    "/" + kind + "/history",
                    "get_" + kind + "_history",
                    "Returns the " + kind + " history of each node; that of an unreachable node comes from a replica",
                    request -> history(past(request, kind)),
                    query));
            all.add(get(
                    "/" + kind + "/history/sum",
                    "get_" + kind + "_history_sum",
                    "Returns the " + kind + " history summed over all nodes",
                    request -> historySum(request, kind),
                    query));
            all.add(get(
                    "/" + kind + "/history/{id}",
                    "get_node_" + kind + "_history",
                    "Returns the " + kind + " history of a node",
                    request -> Endpoints.json(queries.ask(request.node(), "history", past(request, kind))),
                    query));
        }
    }

    private void addInternals(List<Endpoint> all) {
        String kind = "stats";
        String what = "stats.sys";
        all.add(get(
                "/stats/sys",
                "get_stats_sys",
                "Returns the RPC and executor statistics of each node",
                request -> queries.askAll(what).thenApply(answers -> {
                    JsonArray rows = new JsonArray();
                    answers.forEach((node, answer) -> rows.add(row(kind, node, answer)));
                    return Reply.json(rows);
                })));
        all.add(get(
                "/stats/sys/sum",
                "get_stats_sys_sum",
                "Returns the RPC and executor statistics summed over all nodes",
                request -> queries.askAll(what).thenApply(answers -> {
                    JsonObject sum = new JsonObject();
                    answers.values().stream()
                            .filter(JsonObject.class::isInstance)
                            .forEach(answer -> TaskFigures.merge(sum, (JsonObject) answer));
                    JsonObject json = new JsonObject();
                    json.add(kind, sum);
                    return Reply.json(json);
                })));
        all.add(get(
                "/stats/sys/{id}",
                "get_node_stats_sys",
                "Returns the RPC and executor statistics of a node",
                request -> queries.ask(request.node(), what)
                        .thenApply(answer -> Reply.json(row(kind, request.node(), answer)))));
    }

    private JsonObject row(String kind, long node, Object answer) {
        JsonObject about = new JsonObject();
        about.addProperty("id", node);
        about.addProperty("name", queries.name(node));
        about.addProperty("running", answer instanceof JsonElement);
        JsonObject row = new JsonObject();
        row.add("node", about);
        row.add(kind, Endpoints.element(answer));
        return row;
    }

    private JsonObject sum(String kind, Map<Long, Object> answers) {
        Map<String, Long> sum = new LinkedHashMap<>();
        JsonObject nodes = new JsonObject();
        answers.forEach((node, answer) -> {
            nodes.add(node.toString(), row(kind, node, answer).get("node"));
            if (answer instanceof JsonObject json) {
                NodeFigures.merge(sum, NodeFigures.read(json));
            }
        });
        JsonObject json = new JsonObject();
        json.add("nodes", nodes);
        json.add(kind, Json.figures(sum));
        return json;
    }

    private static JsonObject past(Request request, String kind) {
        long minutes = request.number("minutes", 0, 0, MAX_MINUTES)
                + 60 * request.number("hours", 0, 0, MAX_MINUTES / 60)
                + 24 * 60 * request.number("days", 0, 0, MAX_MINUTES / (24 * 60));
        JsonObject with = new JsonObject();
        with.addProperty("kind", kind);
        if (request.text("names") != null) {
            with.addProperty("names", request.text("names"));
        }
        with.addProperty("since", System.currentTimeMillis() - (minutes == 0 ? 5 : minutes) * 60_000);
        with.addProperty("offset", BrokerTime.clock().offsetMillis());
        with.addProperty("limit", request.limit(HISTORY_ROWS));
        with.addProperty("window", request.number("merge_window", 0, 0, MAX_MINUTES * 60));
        return with;
    }

    private CompletionStage<Map<Long, Object>> histories(JsonObject past) {
        return queries.askAll("history", past).thenApplyAsync(answers -> replicas.fillIn(answers, past), executor);
    }

    private CompletionStage<Reply> history(JsonObject past) {
        return histories(past).thenApply(all -> {
            JsonObject nodes = new JsonObject();
            all.forEach((node, answer) -> nodes.add(node.toString(), Endpoints.element(answer)));
            JsonObject json = new JsonObject();
            json.addProperty("from", past.get("since").getAsLong());
            json.addProperty("to", System.currentTimeMillis());
            json.add("nodes", nodes);
            return Reply.json(json);
        });
    }

    private CompletionStage<Reply> historySum(Request request, String kind) {
        long seconds = request.number("merge_window", SUM_WINDOW_SECONDS, 1, MAX_MINUTES * 60);
        long window = 1000 * seconds;
        JsonObject past = past(request, kind);
        past.addProperty("window", seconds);
        // from the begin of a window on, which is whole then
        past.addProperty("since", past.get("since").getAsLong() / window * window);
        int limit = past.get("limit").getAsInt();
        past.addProperty("limit", limit + 1);
        return histories(past).thenApply(all -> {
            long now = System.currentTimeMillis();
            JsonArray data = HistorySum.rows(all.values(), window, limit, now);
            JsonObject json = new JsonObject();
            json.addProperty("from", past.get("since").getAsLong());
            json.addProperty("to", now);
            json.addProperty("node_count", all.size());
            json.addProperty("count", data.size());
            json.add("data", data);
            return Reply.json(json);
        });
    }
}
