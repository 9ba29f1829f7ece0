package org.rmqtt.link;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.mqtt.SessionHandler;
import org.rmqtt.link.retained.Frame;

/** One part of the protocol at the dialing side, from connection to connection. The methods for messages are those of {@link SessionHandler}. */
public interface DialerStage {

    /** The accepting side, as one control connection reaches it. Thread-safe. */
    interface Server {

        /** Sends a {@link Frame} on the control connection. Completes when it is written to the socket. */
        CompletionStage<Void> send(byte[] content);

        /** Whether its greeting has listed an optional feature. */
        boolean supports(String feature);
    }

    /** More User Properties for the CONNECT of both connections. Called on the bridge's thread, also by a connection test. */
    default List<UserProperty> connectProperties() {
        return List.of();
    }

    /** The server's greeting is complete, and its interest is about to take effect. Called on the control connection's loop. */
    default void greeted() {}

    /** The data connection is open. Called on its loop. */
    default void connected(Channel channel, SessionHandler session) {}

    /** The server has greeted, and the data connection is about to open. Called on the bridge's thread, which it may block. */
    default void opening(Server server) throws IOException, InterruptedException {}

    /** The data connection has opened, and has carried no outgoing message yet. Called on the bridge's thread, which it may block. */
    default void opened() throws InterruptedException {}

    /**
     * The server has sent a {@link Frame}. Called on the control connection's loop.
     *
     * @throws IOException to reconnect
     */
    default void frameReceived(byte[] content) throws IOException {}

    /** Called on the bridge's thread after each round of messages, and a few times a second, while both connections are open. */
    default void flush() throws IOException {}

    /** Both connections have ended, or have failed to open. Called on the bridge's thread. */
    default void closed() {}

    /** See {@link SessionHandler#sends}. */
    default boolean sends(Message message) {
        return true;
    }

    /** See {@link SessionHandler#outgoing}. */
    default Message outgoing(Message message) {
        return message;
    }

    /** See {@link SessionHandler#delay}. */
    default @Nullable CompletionStage<?> delay(MqttPublishMessage packet) {
        return null;
    }

    /** See {@link SessionHandler#incoming}. */
    default @Nullable Message incoming(Message message) {
        return message;
    }
}
