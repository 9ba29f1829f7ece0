package org.rmqtt.http.api.watch;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.operation.Alarm;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.operation.Alarms;
import org.rmqtt.http.api.figures.LabelledMeters;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.RecentRows;
import org.rmqtt.http.api.node.NodeQueries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns what is found at each look into alarms that begin and end. Thread-safe. */
public final class AlarmBoard implements Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmBoard.class);
    private static final int PAST_ROWS = 100;
    private static final String HELP = "docs/guides/troubleshooting.md#";

    private final long node;
    private final Supplier<List<Finding>> findings;
    private final RecentRows log;
    private final Supplier<List<AlarmListener>> listeners;
    private volatile Map<String, Alarm> lasting = new LinkedHashMap<>();

    /** Alarms that the log has as begun go on, so that listeners learn of their end after a restart too. */
    public AlarmBoard(
            long node, Supplier<List<Finding>> findings, RecentRows log, Supplier<List<AlarmListener>> listeners) {
        this.node = node;
        this.findings = findings;
        this.log = log;
        this.listeners = listeners;
        for (JsonObject row : log.last(RecentRows.MOST)) {
            lasting.put(row.get("key").getAsString(), read(row));
        }
        lasting.values().removeIf(alarm -> alarm.untilMillis() != 0);
    }

    private static Alarm read(JsonObject row) {
        return Json.GSON.fromJson(row.get("alarm"), Alarm.class);
    }

    public void addTo(List<Endpoint> all, NodeQueries queries) {
        queries.offerAtOnce(
                "alarms",
                with -> Json.of(
                        "now",
                        lasting.values().stream().map(AlarmBoard::show).toList(),
                        "past",
                        past(with.get("limit").getAsInt()).stream()
                                .map(AlarmBoard::show)
                                .toList()));
        all.add(new Endpoint(
                "GET",
                "/alarms",
                "get_alarms",
                "Lists the active and cleared alarms of all nodes",
                List.of("limit"),
                request -> {
                    int limit = request.limit(PAST_ROWS);
                    return queries.gather("alarms", Json.of("limit", limit))
                            .thenApply(nodes -> nodes.reply(
                                    "node_count",
                                    nodes.answers().size(),
                                    "now",
                                    nodes.highest("now", "since", request.maxRows()),
                                    "past",
                                    nodes.highest("past", "until", limit)));
                }));
    }

    /** The number of active alarms of each kind, for Prometheus. Does not block. */
    public JsonArray meters() {
        JsonArray meters = new JsonArray();
        lasting.values().stream()
                .collect(Collectors.groupingBy(Alarm::kind, Collectors.counting()))
                .forEach((kind, count) ->
                        new LabelledMeters("alarms", Map.of("kind", kind), meters).gauges(Map.of("active", count)));
        return meters;
    }

    List<Alarm> past(int limit) {
        return log.last(RecentRows.MOST).stream()
                .map(AlarmBoard::read)
                .filter(alarm -> alarm.untilMillis() != 0)
                .sorted(Comparator.comparingLong(Alarm::untilMillis).reversed())
                .limit(limit)
                .toList();
    }

    private static JsonObject show(Alarm alarm) {
        return Json.of(
                "node_id",
                alarm.nodeId(),
                "kind",
                alarm.kind(),
                "subject",
                alarm.subject(),
                "text",
                alarm.text(),
                "help",
                HELP + alarm.kind(),
                "since",
                alarm.sinceMillis(),
                "until",
                alarm.untilMillis() == 0 ? null : alarm.untilMillis());
    }

    @Override
    public synchronized List<Alarm> look() {
        long now = System.currentTimeMillis();
        Map<String, Alarm> before = lasting;
        Map<String, Alarm> found = new LinkedHashMap<>();
        for (Finding each : findings.get()) {
            long since = before.containsKey(each.key()) ? before.get(each.key()).sinceMillis() : now;
            found.putIfAbsent(
                    each.key(),
                    new Alarm(node, each.kind(), Audit.cut(each.subject()), Audit.cut(each.text()), since, 0));
        }
        lasting = found;
        before.forEach((key, alarm) -> {
            if (!found.containsKey(key)) {
                tell(key, new Alarm(node, alarm.kind(), alarm.subject(), alarm.text(), alarm.sinceMillis(), now));
            }
        });
        found.forEach((key, alarm) -> {
            if (!before.containsKey(key)) {
                tell(key, alarm);
            }
        });
        return List.copyOf(found.values());
    }

    private void tell(String key, Alarm alarm) {
        log.add(Json.of("key", key, "alarm", alarm));
        for (AlarmListener listener : listeners.get()) {
            try {
                listener.onAlarm(alarm);
            } catch (RuntimeException e) {
                LOG.warn("Alarm listener {} failed", listener.getClass().getName(), e);
            }
        }
    }
}
