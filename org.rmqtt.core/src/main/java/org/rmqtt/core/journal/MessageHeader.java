package org.rmqtt.core.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * What identifies a message without its content. The number alone does not: a publisher may repeat a QoS 2 message with another
 * topic, and two nodes may publish the same will.
 *
 * @param isOnce see {@link #isOnce(Message)}
 * @param size of the topic and the payload
 */
public record MessageHeader(long number, long createdMillis, int topicHash, boolean isOnce, int size) {
    /** Whether a session must receive a message only once: a QoS 2 message, or a will, which several nodes may publish. */
    public static boolean isOnce(Message message) {
        return message.qos() == QoS.EXACTLY_ONCE || message.origin().kind() == Origin.Kind.LASTWILL;
    }

    /** The header of a message. */
    public static MessageHeader of(Message message) {
        return new MessageHeader(
                message.number(),
                message.createdMillis(),
                message.topic().hashCode(),
                isOnce(message),
                message.topic().length() + message.payload().length);
    }

    /** The header of an encoded message; the payload is not copied. */
    public static MessageHeader parse(ByteString encoded) throws InvalidProtocolBufferException {
        CodedInputStream in = encoded.newCodedInput();
        in.enableAliasing(true);
        MessageProto proto = MessageProto.parser().parseFrom(in);
        boolean isOnce = proto.getQos() == QoS.EXACTLY_ONCE.value()
                || WireMessages.decode(proto.getOrigin()).kind() == Origin.Kind.LASTWILL;
        return new MessageHeader(
                proto.getNumber(),
                proto.getCreatedMillis(),
                proto.getTopic().hashCode(),
                isOnce,
                proto.getTopic().length() + proto.getPayload().size());
    }
}
