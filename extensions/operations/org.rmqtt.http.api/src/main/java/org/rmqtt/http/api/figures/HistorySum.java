package org.rmqtt.http.api.figures;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.http.api.http.Json;

/** Adds the histories of nodes: samples that were taken in the same window are one row. Stateless. */
public final class HistorySum {
    private HistorySum() {}

    /**
     * The newest rows, oldest first. The window that is not over is left out as long as some node has no sample of it; and so
     * are windows that are older than what a node has given because of the limit.
     *
     * @param answers of the nodes, each with at most one row more than the limit; what is no object has not answered
     * @param window in milliseconds
     */
    public static JsonArray rows(Collection<Object> answers, long window, int limit, long now) {
        TreeMap<Long, Map<String, Long>> rows = new TreeMap<>();
        long from = 0;
        long until = now / window * window;
        boolean complete = true;
        for (Object answer : answers) {
            if (answer instanceof JsonObject json) {
                TreeMap<Long, Map<String, Long>> own = windows(json.getAsJsonArray("data"), window);
                if (own.size() > limit) {
                    from = Math.max(from, own.firstKey());
                }
                complete &= own.containsKey(until);
                own.forEach(
                        (ts, row) -> NodeFigures.merge(rows.computeIfAbsent(ts, time -> new LinkedHashMap<>()), row));
            }
        }
        JsonArray data = new JsonArray();
        rows.subMap(from, true, Math.max(from, until), complete).forEach((ts, row) -> {
            JsonObject json = Json.figures(row);
            json.addProperty("ts", ts);
            data.add(json);
        });
        while (data.size() > limit) {
            data.remove(0);
        }
        return data;
    }

    private static TreeMap<Long, Map<String, Long>> windows(JsonArray samples, long window) {
        TreeMap<Long, Map<String, Long>> windows = new TreeMap<>();
        for (JsonElement sample : samples) {
            Map<String, Long> row = NodeFigures.read(sample.getAsJsonObject());
            windows.put(row.remove("ts") / window * window, row);
        }
        return windows;
    }
}
