package org.rmqtt.link.retained;

import java.util.Optional;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.link.WriteStamp.Kind;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;

/** Adds and reads the {@link WriteStamp}s of a link's messages. The wire has the times of the accepting side. */
public final class Stamps {
    private static final WriteStamp VOID = new WriteStamp(Kind.VOID, QoS.AT_MOST_ONCE, 0);

    private Stamps() {}

    /**
     * A message as it is sent.
     *
     * @param topic its mounted topic
     * @param link the client id that the link's incoming messages have as their origin
     * @param withWrites whether the other side reads the ids of writes
     * @param offsetMillis how far the accepting side's clock is ahead of {@link RetainedState#nowMillis}
     */
    public static Message outgoing(
            Message message, String topic, String link, RetainedState state, long offsetMillis, boolean withWrites) {
        WriteStamp stamp;
        if (Repairs.isRepair(message)) {
            stamp = Repairs.stampOf(message);
        } else if (message.retain()) {
            stamp = new WriteStamp(Kind.LIVE, message.qos(), message.createdMillis());
        } else {
            return escaped(message);
        }
        Entry current = state.get(topic).orElse(null);
        if (stamp.kind() == Kind.LIVE
                && current != null
                && current.link().equals(link)
                && current.writtenMillis() > stamp.millis()) {
            // a write of the other side has replaced it here while it was queued, so it must lose there too
            return stamp.shifted(-stamp.millis()).addTo(message);
        }
        if (withWrites && stamp.kind() != Kind.GONE) {
            stamp = withWrites(stamp, message, current);
        }
        boolean isFromFuture = stamp.millis() > state.nowMillis() + RetainedState.MAX_AHEAD_MILLIS;
        return stamp.shifted(isFromFuture ? -stamp.millis() : offsetMillis).addTo(message);
    }

    /** A queued message that this site has replaced stands for its successor: if the other side has seen that, the message is older still. */
    private static WriteStamp withWrites(WriteStamp stamp, Message message, @Nullable Entry current) {
        long own = WriteStamp.idOf(stamp.millis(), message.payload().length == 0 ? 0 : message.number());
        if (current == null || !current.link().isEmpty()) {
            return stamp.withWrites(stamp.isRepair() ? 0 : own, 0);
        }
        // in a cluster, the replica of this node may lag behind the message
        boolean isBehind = current.writtenMillis() < stamp.millis();
        return stamp.withWrites(
                isBehind ? own : WriteStamp.idOf(current.writtenMillis(), current.number()), current.seenWrite());
    }

    /** What is sent in place of an outdated repair, where withholding it would count as a lost message. */
    public static Message voided(Message repair) {
        return VOID.addTo(repair.withPayload(new byte[0]).withProperties(MessageProperties.NONE));
    }

    /** A received message as the core gets it; null if it is void. */
    public static @Nullable Message incoming(Message message, long offsetMillis) {
        Optional<WriteStamp> found = WriteStamp.of(message);
        if (found.isEmpty()) {
            return message;
        }
        WriteStamp stamp = found.get();
        Message plain = WriteStamp.removeFrom(message);
        if (stamp.kind() == Kind.VOID) {
            return null;
        }
        if (!message.retain() && !stamp.isRepair()) {
            return plain;
        }
        return stamp.shifted(-offsetMillis)
                .addTo(new Message(
                        plain.topic(),
                        plain.payload(),
                        plain.qos(),
                        true,
                        plain.properties(),
                        plain.origin(),
                        plain.createdMillis(),
                        plain.number()));
    }

    private static Message escaped(Message message) {
        return WriteStamp.of(message).isPresent() ? WriteStamp.NONE.addTo(message) : message;
    }
}
