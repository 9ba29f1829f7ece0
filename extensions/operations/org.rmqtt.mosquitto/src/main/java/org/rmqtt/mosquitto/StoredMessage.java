package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;
import org.rmqtt.wire.PropertiesProto;
import org.rmqtt.wire.UserPropertyProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * A message that Mosquitto has persisted. Invalid content causes an {@link IllegalArgumentException}, or one of {@link ByteBuffer}.
 *
 * @param expiresAt Unix time in seconds; 0 for never
 * @param port that of the publisher's listener; 0 if there is none
 * @param hasExactOrigin false if the publisher's client id or user name was stored as a number, which turns 0042 into 42
 */
record StoredMessage(long id, long expiresAt, int port, boolean hasExactOrigin, MessageProto content) {
    private static final int PAYLOAD_FORMAT = 1;
    private static final int EXPIRY = 2;
    private static final int CONTENT_TYPE = 3;
    private static final int RESPONSE_TOPIC = 8;
    private static final int CORRELATION_DATA = 9;
    private static final int USER_PROPERTY = 38;

    static StoredMessage parse(ByteBuffer in) {
        long id = in.getLong();
        long expiresAt = time(in);
        int payloadLength = in.getInt();
        // the publisher's packet identifier
        in.getChar();
        int clientIdLength = in.getChar();
        int usernameLength = in.getChar();
        int topicLength = in.getChar();
        int port = in.getChar();
        MessageProto.Builder message = MessageProto.newBuilder().setQos(qos(in)).setRetain(in.get() != 0);
        String clientId = text(in, clientIdLength);
        String username = usernameLength == 0 ? null : text(in, usernameLength);
        message.setOrigin(origin(clientId, username))
                .setTopic(topic(text(in, topicLength)))
                .setPayload(ByteString.copyFrom(slice(in, payloadLength)));
        return new StoredMessage(
                id, expiresAt, port, true, message.setProperties(properties(in)).build());
    }

    static OriginProto origin(String clientId, @Nullable String username) {
        return WireMessages.encode(new Origin(Origin.Kind.CUSTOM, 1, clientId, username, null));
    }

    static String topic(String name) {
        if (!Topics.isValidName(name)) {
            throw new IllegalArgumentException("invalid topic name");
        }
        return name;
    }

    private static PropertiesProto properties(ByteBuffer in) {
        PropertiesProto.Builder properties = PropertiesProto.newBuilder();
        if (in.hasRemaining() && variableInteger(in) != in.remaining()) {
            throw new IllegalArgumentException("invalid length of the properties");
        }
        while (in.hasRemaining()) {
            switch (in.get()) {
                case PAYLOAD_FORMAT -> properties.setPayloadIsUtf8(in.get() == 1);
                case EXPIRY -> in.getInt();
                case CONTENT_TYPE -> properties.setContentType(text(in, in.getChar()));
                case RESPONSE_TOPIC -> properties.setResponseTopic(text(in, in.getChar()));
                case CORRELATION_DATA -> properties.setCorrelationData(ByteString.copyFrom(slice(in, in.getChar())));
                case USER_PROPERTY ->
                    properties.addUser(UserPropertyProto.newBuilder()
                            .setName(text(in, in.getChar()))
                            .setValue(text(in, in.getChar())));
                default -> throw new IllegalArgumentException("unknown property");
            }
        }
        return properties.build();
    }

    /** A time is in the byte order of Mosquitto's machine, and only one order gives a plausible value. */
    static long time(ByteBuffer in) {
        long bigEndian = in.getLong();
        long littleEndian = Long.reverseBytes(bigEndian);
        return Long.compareUnsigned(littleEndian, bigEndian) <= 0 ? littleEndian : bigEndian;
    }

    static int qos(ByteBuffer in) {
        return qos(in.get());
    }

    static int qos(long qos) {
        if (qos < 0 || qos > 2) {
            throw new IllegalArgumentException("invalid QoS");
        }
        return (int) qos;
    }

    static int variableInteger(ByteBuffer in) {
        int value = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            int next = in.get();
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("invalid variable byte integer");
    }

    private static ByteBuffer slice(ByteBuffer in, int length) {
        ByteBuffer part = in.slice(in.position(), length);
        in.position(in.position() + length);
        return part;
    }

    static String text(ByteBuffer in, int length) {
        try {
            String text = UTF_8.newDecoder().decode(slice(in, length)).toString();
            if (text.indexOf(0) >= 0) {
                throw new IllegalArgumentException("a string contains a null character");
            }
            return text;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("a string is not valid UTF-8", e);
        }
    }
}
