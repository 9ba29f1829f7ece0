package org.rmqtt.bridge;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;

/**
 * A dead letter, and its stored form: a message with the same payload, whose first four user properties hold everything else. That form is
 * persisted, so later versions may only append fields to the first property.
 *
 * @param message as the bridge received it; an incoming one has its remote topic
 * @param entry the index of the entry that it was for; -1 if unknown
 * @param localTopic where an incoming message was to be published; empty if unknown
 */
record Rejection(Message message, boolean isIncoming, int entry, String localTopic, String reason) {
    private static final int PROPERTIES = 4;
    private static final int SOURCE_FIELD = 9;

    /** Longer ones are invalid anyway, and might not fit in a property. */
    private static final int MAX_LOCAL_TOPIC = 16_384;

    Rejection {
        reason = Words.line(reason).replaceAll("[\\p{Cc}\\p{Cn}\\p{Cs}]", "?");
        localTopic = localTopic.length() > MAX_LOCAL_TOPIC ? "" : localTopic;
    }

    static Rejection outgoing(Message message, int entry, String reason) {
        return new Rejection(message, false, entry, "", reason);
    }

    /**
     * The stored form, as a message that a node creates now.
     *
     * @param source see {@link #sourceOf}; it has no spaces
     */
    Message encode(long node, long nowMillis, String source) {
        MessageProperties properties = message.properties();
        Origin origin = message.origin();
        String fields = String.join(
                " ",
                isIncoming ? "in" : "out",
                Integer.toString(entry),
                Integer.toString(message.qos().value()),
                Boolean.toString(message.retain()),
                Long.toString(properties.expirySeconds()),
                origin.kind().name(),
                Long.toString(origin.nodeId()),
                Long.toString(message.createdMillis()),
                Long.toString(message.number()));
        List<UserProperty> users = new ArrayList<>(List.of(
                new UserProperty("dead-letter", source.isEmpty() ? fields : fields + " " + source),
                new UserProperty("topic", message.topic()),
                new UserProperty("local-topic", localTopic),
                new UserProperty("reason", reason)));
        users.addAll(properties.userProperties());
        return new Message(
                Feed.APPENDED,
                message.payload(),
                QoS.AT_LEAST_ONCE,
                false,
                with(properties, MessageProperties.NO_EXPIRY, users),
                with(origin, Origin.Kind.SYSTEM, node),
                nowMillis);
    }

    /** Identifies the queue entry or the incoming QoS 2 message that a stored letter was made from; empty if that is unknown. */
    static String sourceOf(Message stored) {
        String[] fields = stored.properties().userProperties().get(0).value().split(" ", -1);
        return fields.length > SOURCE_FIELD ? fields[SOURCE_FIELD] : "";
    }

    static Rejection decode(Message stored) {
        List<UserProperty> users = stored.properties().userProperties();
        String[] fields = users.get(0).value().split(" ", -1);
        return new Rejection(
                new Message(
                        users.get(1).value(),
                        stored.payload(),
                        QoS.of(Integer.parseInt(fields[2])),
                        Boolean.parseBoolean(fields[3]),
                        with(stored.properties(), Long.parseLong(fields[4]), users.subList(PROPERTIES, users.size())),
                        with(stored.origin(), Origin.Kind.valueOf(fields[5]), Long.parseLong(fields[6])),
                        Long.parseLong(fields[7]),
                        Long.parseLong(fields[8])),
                fields[0].equals("in"),
                Integer.parseInt(fields[1]),
                users.get(2).value(),
                users.get(3).value());
    }

    /** The message for {@code dead_letter_topic}. */
    Message announcement(String topic, String bridge, String trail, long node) {
        List<UserProperty> users = new ArrayList<>(List.of(
                new UserProperty("bridge", bridge),
                new UserProperty("topic", message.topic()),
                new UserProperty("reason", reason),
                new UserProperty(Trail.NAME, trail)));
        message.properties().userProperties().stream()
                .filter(user -> !user.name().equals(Trail.NAME))
                .forEach(users::add);
        return new Message(
                topic,
                message.payload(),
                QoS.AT_LEAST_ONCE,
                false,
                with(message.properties(), MessageProperties.NO_EXPIRY, users).withoutControl(),
                with(message.origin(), Origin.Kind.SYSTEM, node),
                BrokerTime.millis());
    }

    private static MessageProperties with(MessageProperties had, long expirySeconds, List<UserProperty> users) {
        return new MessageProperties(
                had.payloadIsUtf8(),
                expirySeconds,
                had.contentType(),
                had.responseTopic(),
                had.correlationData(),
                users);
    }

    private static Origin with(Origin had, Origin.Kind kind, long node) {
        return new Origin(kind, node, had.clientId(), had.username(), had.remoteAddress());
    }
}
