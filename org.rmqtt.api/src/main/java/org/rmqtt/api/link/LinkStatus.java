package org.rmqtt.api.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Locale;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.time.BrokerTime;

/** What the retained topic {@code $SYS/links/NAME} says about a link, as in <code>{"name":"plant","state":"connected"}</code>. */
public enum LinkStatus {
    /** Messages can cross. */
    CONNECTED,
    /** It is not connected, whatever the cause. */
    DOWN,
    /** An operator has paused it on this side. */
    PAUSED,
    /** It is no longer configured. The empty payload deletes the retained message. */
    REMOVED;

    /** What the topics begin with. */
    public static final String PREFIX = "$SYS/links/";

    /** Matches the topics of all links. */
    public static final String FILTER = PREFIX + "+";

    /** The link that a message on one of these topics is about. */
    public static String nameOf(Message message) {
        return message.topic().substring(PREFIX.length());
    }

    /** Whether a message on one of these topics has this status. */
    public boolean isIn(Message message) {
        return Arrays.equals(message.payload(), payload(nameOf(message)));
    }

    /** The message with which a node reports this status. */
    public Message message(String name, long nodeId) {
        Origin origin = new Origin(Origin.Kind.SYSTEM, nodeId, LinkIds.PLUGIN, null, null);
        return new Message(
                PREFIX + name,
                payload(name),
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                origin,
                BrokerTime.millis());
    }

    /** A link's name has no character that JSON escapes. */
    private byte[] payload(String link) {
        return this == REMOVED
                ? new byte[0]
                : ("{\"name\":\"" + link + "\",\"state\":\"" + name().toLowerCase(Locale.ROOT) + "\"}").getBytes(UTF_8);
    }
}
