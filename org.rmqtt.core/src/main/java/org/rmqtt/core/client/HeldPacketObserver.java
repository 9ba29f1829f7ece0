package org.rmqtt.core.client;

import org.rmqtt.api.packet.MqttPacket;

/** A connection that records when its packets take effect, as the simulator's does. Called on the connection's loop. */
public interface HeldPacketObserver {
    /** A packet that was held is about to be processed. */
    void onDequeued(MqttPacket packet);

    /** The session has lost the connection. With held packets, that is later than the end of the stream. */
    void onDetached();
}
