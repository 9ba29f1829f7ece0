package org.rmqtt.sys.topic;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The node's metrics under the names and in the formats of Mosquitto's {@code $SYS/broker/} topics. Not thread-safe. */
final class MosquittoMetrics {
    private static final List<Integer> LOAD_MINUTES = List.of(1, 5, 15);

    private final String version;
    private final Map<String, Long> previous = new HashMap<>();
    private final Map<String, Double> loads = new HashMap<>();
    private long previousMillis;
    private long maxHeap;

    MosquittoMetrics(String version) {
        this.version = version;
    }

    /** The payloads by topic, without the prefix. */
    Map<String, String> sample(Map<String, Long> counters, Map<String, Long> gauges, long uptimeMillis, long heap) {
        long sessions = sum(gauges, "sessions.count");
        long connected = sum(gauges, "connections.count");
        long stored = sum(gauges, "retaineds.count", "message_queues.count", "out_inflights.count");
        maxHeap = Math.max(maxHeap, heap);
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("version", "rmqtt version " + version);
        values.put("uptime", uptimeMillis / 1000 + " seconds");
        values.put("clients/total", sessions);
        values.put("clients/maximum", sum(gauges, "sessions.max"));
        values.put("clients/connected", connected);
        values.put("clients/active", connected);
        values.put("clients/disconnected", Math.max(0, sessions - connected));
        values.put("clients/inactive", Math.max(0, sessions - connected));
        values.put("subscriptions/count", sum(gauges, "subscriptions.count"));
        values.put("shared_subscriptions/count", sum(gauges, "subscriptions_shared.count"));
        values.put("retained messages/count", sum(gauges, "retaineds.count"));
        values.put("messages/stored", stored);
        values.put("store/messages/count", stored);
        values.put("store/messages/bytes", sum(gauges, "memory.messages.used"));
        values.put("heap/current", heap);
        values.put("heap/maximum", maxHeap);
        totals(counters).forEach((name, total) -> {
            if (!name.equals("connections")) {
                values.put(name.replaceFirst("^publish/", "publish/messages/"), total);
            }
            addLoads(values, name, total, uptimeMillis - previousMillis);
        });
        previousMillis = uptimeMillis;
        Map<String, String> payloads = new LinkedHashMap<>();
        values.forEach((topic, value) -> payloads.put(topic, value.toString()));
        return payloads;
    }

    /** By the names of their load topics. Mosquitto's {@code messages} are packets, of which the broker counts only these. */
    private static Map<String, Long> totals(Map<String, Long> counters) {
        long published = sum(counters, "messages.publish.custom", "messages.publish.bridge");
        long requests = sum(counters, "client.subscribe", "client.unsubscribe");
        Map<String, Long> totals = new LinkedHashMap<>();
        totals.put("messages/received", published + requests + sum(counters, "client.connect", "messages.acked"));
        totals.put("messages/sent", requests + sum(counters, "client.connack", "messages.delivered"));
        totals.put("publish/received", published);
        totals.put("publish/sent", sum(counters, "messages.delivered"));
        totals.put("publish/dropped", sum(counters, "messages.dropped.queue.full", "messages.dropped.memory"));
        totals.put("bytes/received", sum(counters, "bytes.received"));
        totals.put("bytes/sent", sum(counters, "bytes.sent"));
        totals.put("connections", sum(counters, "client.connect"));
        return totals;
    }

    /** Exponential moving averages of the increase per minute. */
    private void addLoads(Map<String, Object> values, String name, long total, long elapsedMillis) {
        Long before = previous.put(name, total);
        double elapsedMinutes = elapsedMillis / 60_000.0;
        double rate = before == null || elapsedMillis <= 0 ? 0 : (total - before) / elapsedMinutes;
        for (int minutes : LOAD_MINUTES) {
            String topic = "load/" + name + "/" + minutes + "min";
            double load = rate + Math.exp(-elapsedMinutes / minutes) * (loads.getOrDefault(topic, 0.0) - rate);
            loads.put(topic, load);
            values.put(topic, String.format(Locale.ROOT, "%.2f", load));
        }
    }

    private static long sum(Map<String, Long> metrics, String... names) {
        return Stream.of(names)
                .mapToLong(name -> metrics.getOrDefault(name, 0L))
                .sum();
    }
}
