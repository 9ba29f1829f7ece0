package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import org.rmqtt.api.packet.MqttPacket;

/** Says on which stream each packet goes, for a channel that has several. Confined to the connection's loop. */
public interface StreamChooser {
    /** A channel that has several streams. */
    interface Source {
        /** Its chooser. */
        StreamChooser streams();
    }

    /** The next packet of the client has been decoded. */
    void received(MqttPacket packet);

    /** What is to be written before a packet, so that it goes on its stream; null if that is the stream of the last one. */
    ByteBuf before(MqttPacket packet);

    /** The same for a PUBLISH. */
    ByteBuf before(String topic);
}
