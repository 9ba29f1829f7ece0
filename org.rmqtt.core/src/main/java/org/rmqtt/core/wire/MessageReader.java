package org.rmqtt.core.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.PropertiesProto;

/** Reads a {@code MessageProto} without the builders and copies of the generated code: a start reads a million of them. */
final class MessageReader {
    private static final int TOPIC = MessageProto.TOPIC_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int PAYLOAD = MessageProto.PAYLOAD_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int QOS = MessageProto.QOS_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int RETAIN = MessageProto.RETAIN_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int PROPERTIES = MessageProto.PROPERTIES_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int ORIGIN = MessageProto.ORIGIN_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int CREATED = MessageProto.CREATED_MILLIS_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int NUMBER = MessageProto.NUMBER_FIELD_NUMBER << 3 | WIRETYPE_FIXED64;

    private static final byte[] NOTHING = {};

    /** The origins of lately, by their bytes; a race costs one more decoding. */
    private static final Known[] ORIGINS = new Known[1024];

    private static final int LONGEST_KNOWN = 256;

    private record Known(ByteString bytes, Origin origin) {}

    private MessageReader() {}

    /** As {@link WireMessages#decode(ByteString, UnaryOperator)}. */
    static Message read(ByteString bytes, UnaryOperator<Origin> origins) throws InvalidProtocolBufferException {
        try {
            return read(bytes.newCodedInput(), origins);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private static Message read(CodedInputStream in, UnaryOperator<Origin> origins) throws IOException {
        String topic = "";
        byte[] payload = NOTHING;
        int qos = 0;
        boolean retain = false;
        MessageProperties properties = MessageProperties.NONE;
        ByteString origin = ByteString.EMPTY;
        long created = 0;
        long number = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case TOPIC -> topic = in.readStringRequireUtf8();
                case PAYLOAD -> payload = in.readByteArray();
                case QOS -> qos = in.readInt32();
                case RETAIN -> retain = in.readBool();
                case PROPERTIES -> properties = WireMessages.decode(PropertiesProto.parseFrom(in.readBytes()));
                case ORIGIN -> origin = in.readBytes();
                case CREATED -> created = in.readInt64();
                case NUMBER -> number = in.readFixed64();
                default -> in.skipField(tag);
            }
        }
        return new Message(
                topic, payload, QoS.of(qos), retain, properties, origins.apply(origin(origin)), created, number);
    }

    private static Origin origin(ByteString bytes) throws InvalidProtocolBufferException {
        int place = bytes.hashCode() & ORIGINS.length - 1;
        Known known = ORIGINS[place];
        if (known != null && known.bytes().equals(bytes)) {
            return known.origin();
        }
        Origin origin = WireMessages.decodeOrigin(bytes.toByteArray(), 0, bytes.size());
        if (bytes.size() <= LONGEST_KNOWN) {
            ORIGINS[place] = new Known(bytes, origin);
        }
        return origin;
    }
}
