package org.rmqtt.http.api.figures;

import com.google.gson.JsonArray;
import java.util.Map;
import org.rmqtt.http.api.http.Json;

/** Appends the metrics of one bridge, queue or tenant to {@code meters}, in the form that {@link Prometheus#meter} reads. */
public record LabelledMeters(String kind, Map<String, String> labels, JsonArray meters) {

    public LabelledMeters gauges(Map<String, Long> values) {
        return add(values, "GAUGE", "VALUE");
    }

    public LabelledMeters counters(Map<String, Long> values) {
        return add(values, "COUNTER", "COUNT");
    }

    private LabelledMeters add(Map<String, Long> values, String type, String statistic) {
        values.forEach((name, value) -> meters.add(Json.of(
                "name",
                "rmqtt_" + kind + "_" + name,
                "description",
                FigureHelp.of(kind + "." + name),
                "type",
                type,
                "tags",
                labels,
                "values",
                Map.of(statistic, value))));
        return this;
    }
}
