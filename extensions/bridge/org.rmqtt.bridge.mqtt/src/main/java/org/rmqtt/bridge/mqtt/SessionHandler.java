package org.rmqtt.bridge.mqtt;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessage;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** The part of an MQTT session that a link between sites controls itself: its identity and its subscriptions. */
@ConsumerType
public interface SessionHandler {

    /** The first of the packet identifiers that no message uses. */
    int FIRST_PACKET_ID = 0xF000;

    /** How many of them there are. */
    int PACKET_IDS = 64;

    /** A connection that sends and receives as the site's settings say. It is not open yet. */
    static Link link(Site site, SessionHandler handler) {
        return new MqttLink(site, () -> false, System::nanoTime, handler);
    }

    /** The client id, which is also the origin of incoming messages. */
    String clientId();

    /** Whether the session ends with its connection. */
    boolean isClean();

    /** The server has accepted a connection. Called on its loop. */
    void connected(Channel channel);

    /**
     * Inspects a packet from the server, on the connection's loop.
     *
     * @return whether the bridge is to ignore it
     * @throws IOException to end the connection
     */
    boolean consume(MqttMessage packet) throws IOException;

    /** Whether an incoming message keeps its RETAIN flag. Any thread. */
    default boolean retainsIncoming(String topic) {
        return true;
    }

    /** Whether an outgoing message keeps its RETAIN flag. Any thread. */
    default boolean retainsOutgoing(String topic) {
        return true;
    }
}
