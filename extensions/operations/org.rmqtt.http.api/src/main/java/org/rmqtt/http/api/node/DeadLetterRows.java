package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Json;

/** The dead letters that one node has of a bridge or a queue, as JSON. */
final class DeadLetterRows {
    /** A response ends with the row that exceeds this size. */
    private static final int MAX_BYTES = 2 << 20;

    private DeadLetterRows() {}

    /** How many of the oldest dead letters a query needs. */
    static int limit(JsonObject query) {
        return query.get("letter").getAsString().isEmpty() ? query.get("limit").getAsInt() : Integer.MAX_VALUE;
    }

    static JsonArray of(long node, List<DeadLetter> letters, JsonObject query) {
        String id = query.get("letter").getAsString();
        int maxPayload = query.get("max_payload").getAsInt();
        JsonArray rows = new JsonArray();
        long bytes = 0;
        for (DeadLetter letter : letters) {
            if (bytes <= MAX_BYTES && (id.isEmpty() || id.equals(letter.id()))) {
                rows.add(row(node, letter, maxPayload));
                bytes += letter.message().topic().length()
                        + Math.min(maxPayload, letter.message().payload().length);
            }
        }
        return rows;
    }

    private static JsonObject row(long node, DeadLetter letter, int maxPayload) {
        Message message = letter.message();
        JsonObject excerpt = new JsonObject();
        excerpt.addProperty("topic", message.topic());
        excerpt.addProperty(
                "from",
                message.origin().clientId() == null ? "" : message.origin().clientId());
        excerpt.addProperty("qos", message.qos().value());
        excerpt.addProperty("retain", message.retain());
        excerpt.addProperty("bytes", message.payload().length);
        excerpt.addProperty("payload", Json.base64(message.payload(), maxPayload));
        JsonObject row = new JsonObject();
        row.addProperty("letter", letter.id());
        row.addProperty("node_id", node);
        row.addProperty("direction", letter.isIncoming() ? "ingress" : "egress");
        row.addProperty("reason", letter.reason());
        row.addProperty("rejected_at", BrokerTime.toSystem(letter.rejectedMillis()));
        row.addProperty("published_at", BrokerTime.toSystem(message.createdMillis()));
        row.add("message", excerpt);
        return row;
    }
}
