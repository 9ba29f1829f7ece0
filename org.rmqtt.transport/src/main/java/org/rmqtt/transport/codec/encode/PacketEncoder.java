package org.rmqtt.transport.codec.encode;

import io.netty.buffer.ByteBuf;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;

/** Encodes every packet that a server sends except PUBLISH. Stateless and thread-safe. */
public final class PacketEncoder {
    private static final int PINGRESP = 0xD000;

    private PacketEncoder() {}

    /**
     * Appends a packet. Nothing is written for a packet that the version does not have (DISCONNECT and AUTH in MQTT 3) or
     * that is larger than the client takes, whatever is left out of it [MQTT5-3.1.2-24].
     *
     * @param version the version of the connection
     * @param client what the client agreed to
     * @return whether something was written
     * @throws IllegalArgumentException if a server never sends such a packet
     */
    public static boolean encode(MqttPacket packet, MqttVersion version, Negotiated client, ByteBuf out) {
        return switch (packet) {
            case PubAck ack ->
                AckEncoder.encode(0x40, ack.packetId(), ack.reason(), ack.properties(), version, client, out);
            case PubRec rec ->
                AckEncoder.encode(0x50, rec.packetId(), rec.reason(), rec.properties(), version, client, out);
            case PubRel rel ->
                AckEncoder.encode(0x62, rel.packetId(), rel.reason(), rel.properties(), version, client, out);
            case PubComp comp ->
                AckEncoder.encode(0x70, comp.packetId(), comp.reason(), comp.properties(), version, client, out);
            case PingResp _ -> {
                out.writeShort(PINGRESP);
                yield true;
            }
            case ConnAck ack ->
                version.isV5() ? ConnAckV5Encoder.encode(ack, client, out) : ConnAckV3Encoder.encode(ack, out);
            case SubAck ack ->
                version.isV5()
                        ? SubAckV5Encoder.encode(0x90, ack.packetId(), ack.reasons(), ack.properties(), client, out)
                        : SubAckV3Encoder.encode(ack, out);
            case UnsubAck ack ->
                version.isV5()
                        ? SubAckV5Encoder.encode(0xB0, ack.packetId(), ack.reasons(), ack.properties(), client, out)
                        : UnsubAckV3Encoder.encode(ack, out);
            case Disconnect disconnect -> version.isV5() && ReasonEncoder.disconnect(disconnect, client, out);
            case Auth auth -> version.isV5() && ReasonEncoder.auth(auth, client, out);
            case Publish _, Connect _, Subscribe _, Unsubscribe _, PingReq _ ->
                throw new IllegalArgumentException(
                        "a server does not send " + packet.getClass().getSimpleName());
        };
    }
}
