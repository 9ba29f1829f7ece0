package org.rmqtt.wire.codec;

import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.KeptReleasedProto;
import org.rmqtt.wire.MessageProto;

/**
 * Writes the records that there is one of for each message, with the bytes of the generated code and without its objects and
 * copies: a quarter of the work of the journal's thread went into those.
 */
public final class WireEntries {
    private static final byte[] NOTHING = {};
    private static final int FIXED = 1;
    private static final int DELIMITED = 2;

    /** The origins of lately with their bytes, by identity; a race costs one more encoding. */
    private static final Known[] ORIGINS = new Known[1024];

    private static final int LONGEST_KNOWN = 256;

    private record Known(Origin origin, byte[] bytes) {}

    private final byte[] bytes;
    private int at;

    private WireEntries(int size) {
        bytes = new byte[size];
    }

    /**
     * A {@code KeptProto} with an entry.
     *
     * @param subscriptionIds may be null, and so may {@code share}
     * @param content null if the message has the record {@code messageNumber}
     */
    public static byte[] entry(
            long messageNumber,
            int flags,
            int packetId,
            int[] subscriptionIds,
            String share,
            long order,
            Message content) {
        byte[] subscription = subscriptionIds == null && share == null ? NOTHING : subscription(subscriptionIds, share);
        MessageParts message = content == null ? null : MessageParts.of(content);
        int messageSize = message == null ? 0 : message.length();
        int size = size(messageNumber)
                + size(flags)
                + size(packetId)
                + subscription.length
                + size(order)
                + (message == null ? 0 : delimited(messageSize));
        WireEntries out = new WireEntries(delimited(size))
                .begin(KeptProto.ENTRY_FIELD_NUMBER, size)
                .put(KeptEntryProto.MESSAGE_FIELD_NUMBER, messageNumber)
                .put(KeptEntryProto.FLAGS_FIELD_NUMBER, flags)
                .put(KeptEntryProto.PACKET_ID_FIELD_NUMBER, packetId)
                .raw(subscription)
                .put(KeptEntryProto.ORDER_FIELD_NUMBER, order);
        return message == null
                ? out.bytes
                : message.into(out.begin(KeptEntryProto.CONTENT_FIELD_NUMBER, messageSize)).bytes;
    }

    private static byte[] subscription(int[] ids, String share) {
        KeptEntryProto.Builder fields = KeptEntryProto.newBuilder().setShare(share == null ? "" : share);
        if (ids != null) {
            Arrays.stream(ids).forEach(fields::addSubscriptionIds);
        }
        return fields.build().toByteArray();
    }

    /** A {@code KeptProto} with a record of a copy. */
    public static byte[] copy(long inbox, long number, long set, byte[] record) {
        int size = size(inbox) + size(number) + fixedSize(set) + size(record);
        return new WireEntries(delimited(size))
                .begin(KeptProto.COPY_FIELD_NUMBER, size)
                .put(KeptCopyProto.INBOX_FIELD_NUMBER, inbox)
                .put(KeptCopyProto.NUMBER_FIELD_NUMBER, number)
                .putFixed(KeptCopyProto.SET_FIELD_NUMBER, set)
                .put(KeptCopyProto.RECORD_FIELD_NUMBER, record)
                .bytes;
    }

    /** A {@code KeptProto} with a retained message of a node outside a cluster. */
    public static byte[] retained(Message message) {
        return retained(message, 0, 0);
    }

    /** A {@code KeptProto} with a retained message and its version, which is 0 outside a cluster. */
    public static byte[] retained(Message message, long versionTime, long versionNode) {
        return retained(message, versionTime, versionNode, 0);
    }

    /** The same with the id of the last write that was applied from a link. */
    public static byte[] retained(Message message, long versionTime, long versionNode, long seenWrite) {
        byte[] version = KeptProto.newBuilder()
                .setRetainedVersionTime(versionTime)
                .setRetainedVersionNode(versionNode)
                .setRetainedSeenWrite(seenWrite)
                .build()
                .toByteArray();
        MessageParts parts = MessageParts.of(message);
        int size = parts.length();
        return parts.into(
                        new WireEntries(delimited(size) + version.length).begin(KeptProto.RETAINED_FIELD_NUMBER, size))
                .raw(version)
                .bytes;
    }

    /** A {@code KeptProto} with the packet identifier of an incoming QoS 2 message that goes to no shared group. */
    public static byte[] received(int packetId, long number) {
        return received(packetId, number, 0);
    }

    /** The same with the fingerprint of the message. */
    public static byte[] received(int packetId, long number, long fingerprint) {
        int size = size(packetId) + fixedSize(number) + fixedSize(fingerprint);
        return new WireEntries(delimited(size))
                .begin(KeptProto.RECEIVED_FIELD_NUMBER, size)
                .put(KeptReceivedProto.PACKET_ID_FIELD_NUMBER, packetId)
                .putFixed(KeptReceivedProto.NUMBER_FIELD_NUMBER, number)
                .putFixed(KeptReceivedProto.FINGERPRINT_FIELD_NUMBER, fingerprint)
                .bytes;
    }

    /** A {@code KeptProto} with the packet identifier of an outgoing QoS 2 message after PUBREC. */
    public static byte[] released(int packetId, long number, long entry) {
        int size = size(packetId) + fixedSize(number) + size(entry);
        return new WireEntries(delimited(size))
                .begin(KeptProto.RELEASED_FIELD_NUMBER, size)
                .put(KeptReleasedProto.PACKET_ID_FIELD_NUMBER, packetId)
                .putFixed(KeptReleasedProto.NUMBER_FIELD_NUMBER, number)
                .put(KeptReleasedProto.ENTRY_FIELD_NUMBER, entry)
                .bytes;
    }

    /** A {@code MessageProto}. */
    static byte[] message(Message message) {
        MessageParts parts = MessageParts.of(message);
        return parts.into(new WireEntries(parts.length())).bytes;
    }

    /**
     * What has to be encoded before the length of a message is known.
     *
     * @param properties null if it has none
     */
    private record MessageParts(Message message, byte[] topic, byte[] origin, byte[] properties) {
        static MessageParts of(Message message) {
            return new MessageParts(
                    message,
                    message.topic().getBytes(StandardCharsets.UTF_8),
                    WireEntries.origin(message.origin()),
                    message.properties() == MessageProperties.NONE
                            ? null
                            : WireMessages.encode(message.properties()).toByteArray());
        }

        int length() {
            return size(topic)
                    + size(message.payload())
                    + size(message.qos().value())
                    + size(message.retain() ? 1 : 0)
                    + (properties == null ? 0 : delimited(properties.length))
                    + delimited(origin.length)
                    + size(message.createdMillis())
                    + fixedSize(message.number());
        }

        WireEntries into(WireEntries out) {
            out.put(MessageProto.TOPIC_FIELD_NUMBER, topic)
                    .put(MessageProto.PAYLOAD_FIELD_NUMBER, message.payload())
                    .put(MessageProto.QOS_FIELD_NUMBER, message.qos().value())
                    .put(MessageProto.RETAIN_FIELD_NUMBER, message.retain() ? 1 : 0);
            if (properties != null) {
                out.begin(MessageProto.PROPERTIES_FIELD_NUMBER, properties.length)
                        .raw(properties);
            }
            return out.begin(MessageProto.ORIGIN_FIELD_NUMBER, origin.length)
                    .raw(origin)
                    .put(MessageProto.CREATED_MILLIS_FIELD_NUMBER, message.createdMillis())
                    .putFixed(MessageProto.NUMBER_FIELD_NUMBER, message.number());
        }
    }

    private static byte[] origin(Origin origin) {
        int place = System.identityHashCode(origin) & ORIGINS.length - 1;
        Known known = ORIGINS[place];
        if (known != null && known.origin() == origin) {
            return known.bytes();
        }
        byte[] encoded = WireMessages.encode(origin).toByteArray();
        if (encoded.length <= LONGEST_KNOWN) {
            ORIGINS[place] = new Known(origin, encoded);
        }
        return encoded;
    }

    // ---- fields; all numbers of them are below 16, so that a tag is one byte, and what is 0 or empty is left out

    private static int size(long value) {
        return value == 0 ? 0 : 1 + computeUInt64SizeNoTag(value);
    }

    private static int size(byte[] value) {
        return value.length == 0 ? 0 : delimited(value.length);
    }

    private static int fixedSize(long value) {
        return value == 0 ? 0 : 1 + Long.BYTES;
    }

    private static int delimited(int length) {
        return 1 + computeUInt64SizeNoTag(length) + length;
    }

    private WireEntries put(int field, long value) {
        return value == 0 ? this : varint(field << 3).varint(value);
    }

    private WireEntries put(int field, byte[] value) {
        return value.length == 0 ? this : begin(field, value.length).raw(value);
    }

    private WireEntries putFixed(int field, long value) {
        if (value != 0) {
            varint(field << 3 | FIXED);
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                bytes[at++] = (byte) (value >>> shift);
            }
        }
        return this;
    }

    private WireEntries begin(int field, int length) {
        return varint(field << 3 | DELIMITED).varint(length);
    }

    private WireEntries raw(byte[] value) {
        System.arraycopy(value, 0, bytes, at, value.length);
        at += value.length;
        return this;
    }

    private WireEntries varint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[at++] = (byte) rest;
        return this;
    }
}
