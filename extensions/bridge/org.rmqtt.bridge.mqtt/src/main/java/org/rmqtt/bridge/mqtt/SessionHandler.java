package org.rmqtt.bridge.mqtt;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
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
        return new MqttLink(site, () -> false, System::nanoTime, handler, null);
    }

    /** The same for one of several connections that must reach the same server. The caller ends the attempts of the list. */
    static Link link(Site site, SessionHandler handler, ServerList servers) {
        return new MqttLink(site, () -> false, System::nanoTime, handler, servers);
    }

    /** The client id, which is also the origin of incoming messages. */
    String clientId();

    /** Whether the session ends with its connection. */
    boolean isClean();

    /** The User Properties of the next CONNECT. */
    default List<UserProperty> connectProperties() {
        return List.of();
    }

    /** The server has accepted a connection. Called on its loop. */
    void connected(Channel channel);

    /**
     * Inspects a packet from the server, on the connection's loop.
     *
     * @return whether the bridge is to ignore it
     * @throws IOException to end the connection
     */
    boolean consume(MqttMessage packet) throws IOException;

    /**
     * Delays an incoming message, and all behind it. The server gets no acknowledgement meanwhile, and other packets pass. Called on the
     * connection's loop, also for a retransmission.
     *
     * @return null if the message may go on; otherwise it is asked again when the stage completes, and a failure ends the connection
     */
    default @Nullable CompletionStage<?> delay(MqttPublishMessage packet) {
        return null;
    }

    /** An incoming message as it is to be published; null to acknowledge and drop it. Called on the connection's loop. */
    default @Nullable Message incoming(Message message) {
        return message;
    }

    /** Whether a message at the head of the queue is still to be sent. Called on the bridge's thread; it must not block. */
    default boolean sends(Message message) {
        return true;
    }

    /**
     * An outgoing message with the payload and the User Properties that it has on the wire. Called on the bridge's thread for each
     * transmission; it must not block. A packet that it writes to the channel precedes the message.
     */
    default Message outgoing(Message message) {
        return message;
    }

    /** Whether an incoming message keeps its RETAIN flag. Any thread. */
    default boolean retainsIncoming(String topic) {
        return true;
    }

    /** Whether an outgoing message keeps its RETAIN flag. Any thread. */
    default boolean retainsOutgoing(String topic) {
        return true;
    }
}
