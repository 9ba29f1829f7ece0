package org.rmqtt.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Trail;

/**
 * Writes PUBLISH packets one behind the other. Netty's encoder takes three buffers for each, and tells the size, which the
 * other side limits, only when it is too late.
 */
final class PublishWriter {
    private final ByteBuf properties = Unpooled.buffer();
    private final boolean isV5;

    private final boolean addsTrail;

    PublishWriter(boolean isV5, boolean addsTrail) {
        this.addsTrail = addsTrail;
        this.isV5 = isV5;
    }

    /**
     * Appends a packet.
     *
     * @param message that of the parcel, or one that replaces its payload and properties
     * @param flags the lower half of its first byte
     * @throws IllegalArgumentException if it has more than so many bytes; then nothing is appended
     */
    void write(ByteBuf out, Parcel parcel, Message message, String topic, int flags, int packetId, long mostBytes) {
        byte[] name = topic.getBytes(UTF_8);
        @SuppressWarnings("ReferenceEquality")
        byte[] payload = message == parcel.message() ? parcel.payload() : message.payload();
        properties.clear();
        if (isV5) {
            properties(parcel, message);
        }
        int ofProperties = properties.readableBytes();
        long rest = 2L
                + name.length
                + (packetId == 0 ? 0 : 2)
                + (isV5 ? width(ofProperties) + ofProperties : 0)
                + payload.length;
        long size = 1 + width(rest) + rest;
        if (size > mostBytes) {
            throw new IllegalArgumentException(
                    "packet too large: " + size + " bytes, but the server's maximum is " + mostBytes);
        }
        length(out.writeByte(MqttMessageType.PUBLISH.value() << 4 | flags), (int) rest);
        out.writeShort(name.length).writeBytes(name);
        if (packetId != 0) {
            out.writeShort(packetId);
        }
        if (isV5) {
            length(out, ofProperties);
            out.writeBytes(properties);
        }
        out.writeBytes(payload);
    }

    private void properties(Parcel parcel, Message message) {
        MessageProperties its = message.properties();
        if (its.payloadIsUtf8()) {
            properties.writeByte(MqttProperties.PAYLOAD_FORMAT_INDICATOR).writeByte(1);
        }
        if (its.hasExpiry()) {
            properties.writeByte(MqttProperties.PUBLICATION_EXPIRY_INTERVAL).writeInt((int)
                    message.remainingExpirySeconds(BrokerTime.millis()));
        }
        if (parcel.contentType() != null) {
            texts(MqttProperties.CONTENT_TYPE, parcel.contentType());
        }
        if (its.responseTopic() != null) {
            texts(MqttProperties.RESPONSE_TOPIC, its.responseTopic());
        }
        if (its.correlationData() != null) {
            properties
                    .writeByte(MqttProperties.CORRELATION_DATA)
                    .writeShort(its.correlationData().length)
                    .writeBytes(its.correlationData());
        }
        for (UserProperty user : its.userProperties()) {
            if (!addsTrail || !user.name().equals(Trail.NAME)) {
                texts(MqttProperties.USER_PROPERTY, user.name(), user.value());
            }
        }
        if (addsTrail) {
            texts(MqttProperties.USER_PROPERTY, Trail.NAME, parcel.trail());
        }
    }

    private void texts(int id, String... texts) {
        properties.writeByte(id);
        for (String text : texts) {
            byte[] bytes = text.getBytes(UTF_8);
            properties.writeShort(bytes.length).writeBytes(bytes);
        }
    }

    private static int width(long number) {
        return number < 128 ? 1 : 1 + width(number >> 7);
    }

    private static void length(ByteBuf out, int number) {
        int left = number;
        for (; left > 127; left >>= 7) {
            out.writeByte(left | 128);
        }
        out.writeByte(left);
    }
}
