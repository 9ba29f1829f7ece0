package org.rmqtt.http.api.watch;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Json;

/** The topics that were published to since the previous fetch, each with its number of messages and its last one. Thread-safe. */
final class LiveTopics implements Traces.Sink {
    static final int MAX_TOPICS = 2000;
    static final int MAX_PAYLOAD_BYTES = 4096;
    static final int MAX_TOTAL_BYTES = 1 << 20;

    private Map<String, Latest> topics = new HashMap<>();
    private int payloadBytes;
    private long missed;

    /** Holds no {@link Message}, which may be large. */
    private record Latest(
            long count, long millis, String from, int qos, boolean retain, int size, ByteBuffer payload) {}

    @Override
    public synchronized void add(BrokerEvent event) {
        if (!(event instanceof BrokerEvent.MessagePublished published)) {
            return;
        }
        Message message = published.message();
        String topic = TraceEvents.cut(message.topic());
        Latest previous = topics.get(topic);
        if (previous != null) {
            payloadBytes -= previous.payload().capacity();
        } else if (topics.size() == MAX_TOPICS) {
            missed++;
            return;
        }
        int size = message.payload().length;
        int length = Math.min(size, Math.min(MAX_PAYLOAD_BYTES, MAX_TOTAL_BYTES - payloadBytes));
        payloadBytes += length;
        topics.put(
                topic,
                new Latest(
                        previous == null ? 1 : previous.count() + 1,
                        BrokerTime.toSystem(event.timeMillis()),
                        TraceEvents.cut(event.clientId()),
                        message.qos().value(),
                        message.retain(),
                        size,
                        ByteBuffer.wrap(
                                length == size ? message.payload() : Arrays.copyOf(message.payload(), length))));
    }

    @Override
    public JsonObject fetch() {
        Map<String, Latest> fetched;
        long missedSoFar;
        synchronized (this) {
            fetched = topics;
            missedSoFar = missed;
            topics = new HashMap<>();
            payloadBytes = 0;
        }
        JsonArray rows = new JsonArray();
        fetched.forEach((topic, latest) -> rows.add(row(topic, latest)));
        return Json.of("events", List.of(), "topics", List.of(), "live", rows, "missed", missedSoFar);
    }

    private static JsonObject row(String topic, Latest latest) {
        return Json.of(
                "topic",
                topic,
                "count",
                latest.count(),
                "ts",
                latest.millis(),
                "from",
                latest.from(),
                "qos",
                latest.qos(),
                "retain",
                latest.retain(),
                "bytes",
                latest.size(),
                "payload",
                Json.base64(latest.payload().array(), MAX_PAYLOAD_BYTES));
    }

    /** Merges the rows of several nodes into one per topic, with the newest message. */
    static List<JsonObject> merge(Stream<JsonObject> rows) {
        return List.copyOf(rows.collect(Collectors.toMap(
                        row -> row.get("topic").getAsString(), row -> row, LiveTopics::merge, TreeMap::new))
                .values());
    }

    private static JsonObject merge(JsonObject one, JsonObject other) {
        JsonObject newest = one.get("ts").getAsLong() > other.get("ts").getAsLong() ? one : other;
        newest.addProperty(
                "count", one.get("count").getAsLong() + other.get("count").getAsLong());
        return newest;
    }
}
