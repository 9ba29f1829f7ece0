package org.rmqtt.transport.codec.encode;

import io.netty.buffer.ByteBuf;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.transport.codec.wire.VariableByteInteger;

/** CONNACK of MQTT 5.0, section 3.2. */
final class ConnAckV5Encoder {
    private ConnAckV5Encoder() {}

    static boolean encode(ConnAck packet, Negotiated client, ByteBuf out) {
        PropertyBlock block = PropertyBlock.fit(packet.properties(), 2, true, client.maximumPacketSize());
        if (!block.fits(2, client.maximumPacketSize())) {
            return false;
        }
        out.writeByte(0x20);
        VariableByteInteger.write(out, 2 + block.sizeWithLength());
        out.writeByte(packet.sessionPresent() && !packet.reason().isError() ? 1 : 0); // [MQTT5-3.2.2-6]
        out.writeByte(reasonCode(packet.reason()).value());
        block.write(out);
        return true;
    }

    /** The closest code that a CONNACK may have [MQTT5-3.2.2-8]. Paho Python fails on any other, and does not reconnect. */
    private static ReasonCode reasonCode(ReasonCode reason) {
        return switch (reason) {
            case SUCCESS,
                    UNSPECIFIED_ERROR,
                    MALFORMED_PACKET,
                    PROTOCOL_ERROR,
                    IMPLEMENTATION_SPECIFIC_ERROR,
                    UNSUPPORTED_PROTOCOL_VERSION,
                    CLIENT_IDENTIFIER_NOT_VALID,
                    BAD_USER_NAME_OR_PASSWORD,
                    NOT_AUTHORIZED,
                    SERVER_UNAVAILABLE,
                    SERVER_BUSY,
                    BANNED,
                    BAD_AUTHENTICATION_METHOD,
                    TOPIC_NAME_INVALID,
                    PACKET_TOO_LARGE,
                    QUOTA_EXCEEDED,
                    PAYLOAD_FORMAT_INVALID,
                    RETAIN_NOT_SUPPORTED,
                    QOS_NOT_SUPPORTED,
                    USE_ANOTHER_SERVER,
                    SERVER_MOVED,
                    CONNECTION_RATE_EXCEEDED -> reason;
            case SERVER_SHUTTING_DOWN -> ReasonCode.SERVER_UNAVAILABLE;
            default -> ReasonCode.UNSPECIFIED_ERROR;
        };
    }
}
