package org.rmqtt.core.routing;

import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.SubscriptionOptions;

/**
 * A retained value that a link has found missing may be of any age, so it is delivered as retained messages are at SUBSCRIBE: with RETAIN,
 * and neither to a shared subscription nor with Retain Handling 2. Its origin marks it, because that reaches every loop and node.
 */
public final class LinkRepairs {
    private LinkRepairs() {}

    /** A message of a link as it is routed if it is a repair. */
    public static Message mark(Message message) {
        Origin from = message.origin();
        Origin origin =
                new Origin(Origin.Kind.SYSTEM, from.nodeId(), from.clientId(), from.username(), from.remoteAddress());
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                true,
                message.properties(),
                origin,
                message.createdMillis(),
                message.number());
    }

    /** Whether a routed message is one. */
    public static boolean isRepair(Message message) {
        return message.retain()
                && message.origin().kind() == Origin.Kind.SYSTEM
                && LinkIds.hasCrossed(message.origin());
    }

    /** Whether a subscription that is not shared does without a message. */
    public static boolean isDeclined(Message message, SubscriptionOptions options) {
        return isRepair(message) && options.retainHandling() == 2;
    }

    /** The RETAIN flag with which a routed message is delivered. */
    public static boolean retainFlag(Message message, boolean retainAsPublished) {
        return message.retain() && (retainAsPublished || isRepair(message));
    }
}
