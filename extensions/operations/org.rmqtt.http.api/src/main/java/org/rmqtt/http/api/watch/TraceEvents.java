package org.rmqtt.http.api.watch;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.EventFields;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Json;

/** The events of a trace that have not been fetched. Each is cut to a few kilobytes. Thread-safe. */
public final class TraceEvents implements Traces.Sink {
    private static final int MOST = 500;
    private static final int PAYLOAD_BYTES = 1024;

    private final long node;
    private JsonArray events = new JsonArray();
    private long missed;

    TraceEvents(long node) {
        this.node = node;
    }

    /** A message with the beginning of its payload. */
    public static JsonObject excerpt(Message message) {
        byte[] payload = message.payload();
        return Json.of(
                "topic",
                cut(message.topic()),
                "from",
                cut(message.origin().clientId()),
                "qos",
                message.qos().value(),
                "retain",
                message.retain(),
                "bytes",
                payload.length,
                "payload",
                Json.base64(payload, PAYLOAD_BYTES));
    }

    static String cut(String text) {
        return text == null ? "" : Audit.cut(text);
    }

    @Override
    public synchronized void add(BrokerEvent event) {
        if (events.size() >= MOST) {
            missed++;
            return;
        }
        JsonObject row = Json.of(
                "ts",
                BrokerTime.toSystem(event.timeMillis()),
                "node_id",
                node,
                "event",
                event.getClass().getSimpleName(),
                "clientid",
                cut(event.clientId()),
                "topic",
                cut(event.topic()),
                "detail",
                cut(detail(event)));
        if (event instanceof BrokerEvent.OfMessage e) {
            row.add("message", excerpt(e.message()));
        }
        events.add(row);
    }

    private String detail(BrokerEvent event) {
        return switch (event) {
            case BrokerEvent.MessagePublished e -> e.hasSubscribers() ? "" : "no subscribers";
            case BrokerEvent.MessageDropped e -> e.reason().text();
            case BrokerEvent.OfMessage _ -> "";
            case BrokerEvent.OfClient _, BrokerEvent.SessionTerminated _ -> detailOf(EventFields.of(node, event));
        };
    }

    private static String detailOf(Map<String, Object> fields) {
        return Stream.of("reason", "conn_ack", "ipaddress")
                .map(fields::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("")
                .toString();
    }

    @Override
    public synchronized JsonObject fetch() {
        JsonObject json = Json.of("events", events, "topics", List.of(), "missed", missed);
        events = new JsonArray();
        return json;
    }
}
