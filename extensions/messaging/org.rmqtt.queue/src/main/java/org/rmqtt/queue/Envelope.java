package org.rmqtt.queue;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * The stored form of a dead letter, and of one that is retried: an appended message with the same payload, whose first two user properties hold
 * its topic and the reason. It does not expire. The form is persisted, so it stays.
 */
final class Envelope {
    private static final int PROPERTIES = 2;

    /** The name of the second property, which the time of publication follows. Earlier releases ignore the name, and write no time. */
    private static final String REASON = "reason@";

    private Envelope() {}

    /** As a message that a node creates now. */
    static Message wrap(Message message, String reason, long node, long nowMillis) {
        List<UserProperty> users = new ArrayList<>(List.of(
                new UserProperty("topic", message.topic()),
                new UserProperty(REASON + message.createdMillis(), reason)));
        users.addAll(message.properties().userProperties());
        Origin origin = message.origin();
        return new Message(
                Feed.APPENDED,
                message.payload(),
                QoS.AT_LEAST_ONCE,
                false,
                with(message.properties(), MessageProperties.NO_EXPIRY, users),
                new Origin(Origin.Kind.SYSTEM, node, origin.clientId(), origin.username(), origin.remoteAddress()),
                nowMillis);
    }

    /** Any stored message as consumers get it. */
    static Message unwrap(Message stored) {
        if (!stored.topic().equals(Feed.APPENDED)) {
            return stored;
        }
        List<UserProperty> users = stored.properties().userProperties();
        String name = users.get(1).name();
        return new Message(
                users.get(0).value(),
                stored.payload(),
                stored.qos(),
                stored.retain(),
                with(stored.properties(), MessageProperties.NO_EXPIRY, users.subList(PROPERTIES, users.size())),
                stored.origin(),
                name.startsWith(REASON) ? Long.parseLong(name.substring(REASON.length())) : stored.createdMillis(),
                stored.number());
    }

    static String reason(Message stored) {
        return stored.properties().userProperties().get(1).value();
    }

    static MessageProperties with(MessageProperties had, long expirySeconds, List<UserProperty> users) {
        return new MessageProperties(
                had.payloadIsUtf8(),
                expirySeconds,
                had.contentType(),
                had.responseTopic(),
                had.correlationData(),
                users);
    }
}
