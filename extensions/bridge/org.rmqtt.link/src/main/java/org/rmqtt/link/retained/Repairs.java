package org.rmqtt.link.retained;

import java.util.Objects;
import java.util.Optional;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.link.WriteStamp.Kind;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/**
 * A repair as the link's queue stores it: a QoS 1 message without RETAIN, whose origin is the plug-in. The user name of the origin has its
 * stamp and the number of its original, so no client can forge one.
 */
public final class Repairs {
    private Repairs() {}

    /** The repair for an original. */
    static Message of(Message original, long nodeId, long nowMillis) {
        WriteStamp stamp = new WriteStamp(Kind.REPAIR, original.qos(), original.createdMillis());
        MessageProperties properties = original.properties().withExpiry(original.remainingExpirySeconds(nowMillis));
        Origin origin = origin(nodeId, stamp, original.number());
        return new Message(
                original.topic(), original.payload(), QoS.AT_LEAST_ONCE, false, properties, origin, nowMillis);
    }

    /** The repair for a topic without an original: a deletion with its time, or one of the copy alone. */
    static Message empty(String topic, Kind kind, long writtenMillis, long nodeId, long nowMillis) {
        Origin origin = origin(nodeId, new WriteStamp(kind, QoS.AT_LEAST_ONCE, writtenMillis), 0);
        return new Message(topic, new byte[0], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, nowMillis);
    }

    private static Origin origin(long nodeId, WriteStamp stamp, long number) {
        return new Origin(Origin.Kind.SYSTEM, nodeId, LinkIds.PLUGIN, stamp.text() + " " + number, null);
    }

    /** Whether a queued message is a repair. */
    public static boolean isRepair(Message message) {
        Origin origin = message.origin();
        return origin.kind() == Origin.Kind.SYSTEM
                && LinkIds.PLUGIN.equals(origin.clientId())
                && origin.remoteAddress() == null
                && origin.username() != null
                && origin.username().indexOf(' ') > 0;
    }

    static WriteStamp stampOf(Message repair) {
        String text = Objects.requireNonNull(repair.origin().username());
        return WriteStamp.parse(text.substring(0, text.indexOf(' ')));
    }

    /** Whether a repair still describes its topic, which is mounted. If not, a later write is behind it in the queue, or is repaired too. */
    static boolean isCurrent(Message repair, String topic, RetainedState state) {
        WriteStamp stamp = stampOf(repair);
        Optional<Entry> original = state.get(topic).filter(entry -> entry.link().isEmpty());
        if (stamp.kind() == Kind.GONE) {
            return state.isAvailable()
                    && original.filter(entry -> !entry.isDeletion()).isEmpty();
        }
        return original.filter(entry -> entry.writtenMillis() == stamp.millis()
                        && origin(repair.origin().nodeId(), stamp, entry.number())
                                .equals(repair.origin()))
                .isPresent();
    }
}
