package org.rmqtt.api.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * When and why a retained message crosses a link. It is one more User Property on the wire, and from the plug-in to the core,
 * which removes it. It is the last one of its name. A message with such a property of its own always gets a stamp, so a client can neither forge nor lose one.
 *
 * @param kind why it crosses
 * @param qos the QoS with which a repair is retained and delivered
 * @param millis the time of the write, which orders it only if neither side has seen the other's write
 * @param write the {@linkplain #idOf id} of the write; 0 if it is unknown
 * @param seenWrite the id of the last write of this topic that the writer had applied from a link; 0 if there is none
 */
public record WriteStamp(Kind kind, QoS qos, long millis, long write, long seenWrite) {
    /** The name of the User Property. */
    public static final String PROPERTY = LinkIds.PREFIX + "written";

    /** For a message whose write time is unknown or irrelevant. */
    public static final WriteStamp NONE = new WriteStamp(Kind.UNKNOWN, QoS.AT_MOST_ONCE, 0);

    private static final int RADIX = 36;

    /** Why a message crosses. The first letter of a name is on the wire. */
    public enum Kind {
        /** It is always delivered and retained. */
        UNKNOWN,
        /** A client has published it. It is always delivered, and retained if it is the later write. */
        LIVE,
        /** A comparison has found it missing. It is retained if it is the later write, and delivered if that changes the value. */
        REPAIR,
        /** The sender has no original. It deletes a copy from the same link, and nothing else. */
        GONE,
        /** It stands in for an outdated repair, and the plug-in discards it. */
        VOID
    }

    /** A stamp that only its time orders. */
    public WriteStamp(Kind kind, QoS qos, long millis) {
        this(kind, qos, millis, 0, 0);
    }

    /**
     * Identifies a write among those of its topic, whatever the clocks do later. It is never 0.
     *
     * @param writtenMillis as the writer has stored it
     * @param number that of the message; 0 for a deletion
     */
    public static long idOf(long writtenMillis, long number) {
        return (writtenMillis * 0x9E3779B97F4A7C15L + number) << 1 | 1;
    }

    /** The same with other ids. */
    public WriteStamp withWrites(long newWrite, long newSeenWrite) {
        return new WriteStamp(kind, qos, millis, newWrite, newSeenWrite);
    }

    /** Whether no client has published the message. */
    public boolean isRepair() {
        return kind == Kind.REPAIR || kind == Kind.GONE;
    }

    /** The same for a clock that is ahead by some milliseconds. */
    public WriteStamp shifted(long by) {
        return by == 0 ? this : new WriteStamp(kind, qos, millis + by, write, seenWrite);
    }

    /** The value of the property: the letter of the kind, the digit of the QoS, the time, and both ids in base 36 if they are known. */
    public String text() {
        String text = kind.name().substring(0, 1) + qos.value() + millis;
        return write == 0
                ? text
                : text + ":" + Long.toUnsignedString(write, RADIX) + ":" + Long.toUnsignedString(seenWrite, RADIX);
    }

    /** Reads {@link #text}; {@link #NONE} if it is malformed. */
    public static WriteStamp parse(String text) {
        for (Kind kind : Kind.values()) {
            if (text.length() > 2 && text.charAt(0) == kind.name().charAt(0) && "012".indexOf(text.charAt(1)) >= 0) {
                try {
                    String[] numbers = text.substring(2).split(":", 4);
                    WriteStamp stamp = new WriteStamp(kind, QoS.of(text.charAt(1) - '0'), Long.parseLong(numbers[0]));
                    return numbers.length < 3
                            ? stamp
                            : stamp.withWrites(
                                    Long.parseUnsignedLong(numbers[1], RADIX),
                                    Long.parseUnsignedLong(numbers[2], RADIX));
                } catch (NumberFormatException e) {
                    return NONE;
                }
            }
        }
        return NONE;
    }

    /** The stamp of a message, if one of its properties has that name. */
    public static Optional<WriteStamp> of(Message message) {
        List<UserProperty> all = message.properties().userProperties();
        int index = indexIn(all);
        return index < 0 ? Optional.empty() : Optional.of(parse(all.get(index).value()));
    }

    private static int indexIn(List<UserProperty> all) {
        int index = all.size() - 1;
        while (index >= 0 && !all.get(index).name().equals(PROPERTY)) {
            index--;
        }
        return index;
    }

    /** The message with this stamp as one more property. */
    public Message addTo(Message message) {
        List<UserProperty> all = new ArrayList<>(message.properties().userProperties());
        all.add(new UserProperty(PROPERTY, text()));
        return with(message, all);
    }

    /** A message that {@linkplain #of has a stamp}, without it. */
    public static Message removeFrom(Message message) {
        List<UserProperty> all = new ArrayList<>(message.properties().userProperties());
        all.remove(indexIn(all));
        return with(message, all);
    }

    private static Message with(Message message, List<UserProperty> all) {
        MessageProperties old = message.properties();
        MessageProperties next = new MessageProperties(
                old.payloadIsUtf8(),
                old.expirySeconds(),
                old.contentType(),
                old.responseTopic(),
                old.correlationData(),
                all);
        return message.withProperties(next.equals(MessageProperties.NONE) ? MessageProperties.NONE : next);
    }
}
