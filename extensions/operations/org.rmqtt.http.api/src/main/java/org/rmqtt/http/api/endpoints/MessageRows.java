package org.rmqtt.http.api.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Json;

/** The queued and in-flight messages of a session, as JSON. */
final class MessageRows {

    private MessageRows() {}

    static JsonObject row(MessagePage.Item item, long node, int maxPayload, long nowMillis) {
        JsonObject row = new JsonObject();
        row.addProperty("state", item.state().name().toLowerCase(Locale.ROOT));
        row.addProperty("node_id", node);
        row.addProperty("packet_id", item.packetId() == 0 ? null : item.packetId());
        row.addProperty("qos", item.qos().value());
        item.message().ifPresent(message -> {
            row.addProperty("topic", message.topic());
            row.addProperty("retain", item.retain());
            row.addProperty("from", message.origin().clientId());
            row.addProperty("published_at", BrokerTime.toSystem(message.createdMillis()));
            // the publisher's node has set the time, and its clock may be ahead
            row.addProperty("age_millis", Math.max(0, nowMillis - message.createdMillis()));
            row.addProperty("expires_at", item.expiresMillis() == 0 ? null : BrokerTime.toSystem(item.expiresMillis()));
            row.add("properties", properties(message.properties()));
            addPayload(row, message, maxPayload);
        });
        return row;
    }

    private static void addPayload(JsonObject row, Message message, int maxPayload) {
        byte[] payload = message.payload();
        Optional<String> text = text(payload, maxPayload);
        row.addProperty("bytes", payload.length);
        row.addProperty("truncated", payload.length > maxPayload);
        row.addProperty("encoding", text.isPresent() ? "plain" : "base64");
        row.addProperty("payload", text.orElseGet(() -> Json.base64(payload, maxPayload)));
    }

    /** The start of a payload if it is UTF-8 without control characters other than white space. A character that the limit cuts is left out. */
    private static Optional<String> text(byte[] payload, int maxBytes) {
        int length = Math.min(payload.length, maxBytes);
        CharBuffer chars = CharBuffer.allocate(length);
        boolean isUtf8 = !UTF_8.newDecoder()
                .decode(ByteBuffer.wrap(payload, 0, length), chars, length == payload.length)
                .isError();
        String text = chars.flip().toString();
        return isUtf8 && text.chars().allMatch(c -> c >= ' ' || c == '\t' || c == '\n' || c == '\r')
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Those that the message has. */
    private static JsonObject properties(MessageProperties properties) {
        JsonObject json = new JsonObject();
        if (properties.payloadIsUtf8()) {
            json.addProperty("payload_format_indicator", 1);
        }
        if (properties.hasExpiry()) {
            json.addProperty("message_expiry_interval", properties.expirySeconds());
        }
        if (properties.contentType() != null) {
            json.addProperty("content_type", properties.contentType());
        }
        if (properties.responseTopic() != null) {
            json.addProperty("response_topic", properties.responseTopic());
        }
        if (properties.correlationData() != null) {
            json.addProperty("correlation_data", Json.base64(properties.correlationData(), Integer.MAX_VALUE));
        }
        if (!properties.userProperties().isEmpty()) {
            List<List<String>> pairs = properties.userProperties().stream()
                    .map(each -> List.of(each.name(), each.value()))
                    .toList();
            json.add("user_properties", Json.GSON.toJsonTree(pairs));
        }
        return json;
    }
}
