package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.rmqtt.api.broker.HistogramView;
import org.rmqtt.http.api.figures.NodeFigures;
import org.rmqtt.http.api.figures.Prometheus;
import org.rmqtt.http.api.figures.PrometheusFormat;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints for Prometheus. */
public final class PrometheusEndpoints {
    private final NodeQueries queries;

    public PrometheusEndpoints(NodeQueries queries) {
        this.queries = queries;
    }

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/metrics/prometheus",
                "get_prometheus",
                "Returns the metrics of each node in Prometheus format",
                List.of(),
                request -> queries.askAll("prometheus")
                        .thenApply(answers -> page(request, answers, UnaryOperator.identity()))));
        all.add(new Endpoint(
                "GET",
                "/metrics/prometheus/sum",
                "get_prometheus_sum",
                "Returns the metrics summed over all nodes in Prometheus format",
                List.of(),
                request -> queries.askAll("prometheus").thenApply(answers -> page(request, answers, node -> "all"))));
        all.add(new Endpoint(
                "GET",
                "/metrics/prometheus/{id}",
                "get_node_prometheus",
                "Returns the metrics of a node in Prometheus format",
                List.of(),
                request -> queries.ask(request.node(), "prometheus")
                        .thenApply(answer -> page(request, Map.of(request.node(), answer), UnaryOperator.identity()))));
    }

    /**
     * Nodes with the same label are one sum, but for what is said of their machines. A node that does not answer is told of as
     * such.
     */
    private static Reply page(Request request, Map<Long, Object> answers, UnaryOperator<String> label) {
        Map<String, Map<String, Long>> metrics = new LinkedHashMap<>();
        Map<String, Map<String, Long>> stats = new LinkedHashMap<>();
        Map<String, Map<String, HistogramView>> times = new LinkedHashMap<>();
        Map<String, Map<String, Number>> machines = new LinkedHashMap<>();
        answers.forEach((node, answer) -> {
            Map<String, Number> machine = machines.computeIfAbsent(node.toString(), n -> new LinkedHashMap<>());
            machine.put("running", answer instanceof JsonObject ? 1 : 0);
            if (answer instanceof JsonObject json) {
                String name = label.apply(node.toString());
                merge(metrics, name, json.getAsJsonObject("metrics"));
                merge(stats, name, json.getAsJsonObject("stats"));
                times(times.computeIfAbsent(name, n -> new LinkedHashMap<>()), json.getAsJsonObject("histograms"));
                numbers(machine, json.getAsJsonObject("node"));
            }
        });
        PrometheusFormat format = PrometheusFormat.of(request.accept());
        try (Prometheus page = new Prometheus()) {
            page.counters(metrics);
            page.gauges(stats);
            page.histograms(times);
            page.machines(machines);
            answers.forEach((node, answer) -> meters(page, node.toString(), answer));
            answers.forEach((node, answer) -> build(page, node.toString(), answer));
            return new Reply(200, format.type(), page.write(format));
        }
    }

    /** A node whose HTTP API is starting may lack some kinds. */
    private static void meters(Prometheus page, String node, Object answer) {
        for (String kind : List.of("jvm", "bridges", "queues", "tenants", "plugins", "alarms")) {
            if (answer instanceof JsonObject json && json.has(kind)) {
                json.getAsJsonArray(kind).forEach(meter -> page.meter(node, meter.getAsJsonObject()));
            }
        }
    }

    private static void build(Prometheus page, String node, Object answer) {
        if (answer instanceof JsonObject json) {
            JsonObject facts = json.getAsJsonObject("node");
            page.build(
                    node,
                    // behind the version stands the Java of the node
                    facts.get("version").getAsString().replaceFirst(" .*", ""),
                    facts.get("java_version").getAsString());
        }
    }

    private static void merge(Map<String, Map<String, Long>> labelled, String name, JsonObject figures) {
        NodeFigures.merge(labelled.computeIfAbsent(name, n -> new LinkedHashMap<>()), NodeFigures.read(figures));
    }

    /** All nodes have the same steps, so that those of one label can be added. */
    private static void times(Map<String, HistogramView> views, JsonObject histograms) {
        for (Map.Entry<String, JsonElement> entry : histograms.entrySet()) {
            JsonObject json = entry.getValue().getAsJsonObject();
            HistogramView view = Json.GSON.fromJson(json, HistogramView.class);
            views.merge(entry.getKey(), view, HistogramView::plus);
        }
    }

    private static void numbers(Map<String, Number> machine, JsonObject facts) {
        facts.remove("node_id");
        facts.entrySet().forEach(entry -> {
            if (entry.getValue().isJsonPrimitive()
                    && entry.getValue().getAsJsonPrimitive().isNumber()) {
                machine.put(entry.getKey(), entry.getValue().getAsNumber());
            }
        });
    }
}
