package org.rmqtt.api.connection;

import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.MqttPacket;

/**
 * What the core wants to know of one connection. All methods are called on the connection's loop, one at a time; {@link
 * #onClosed} is the last call.
 */
@ProviderType
public interface ConnectionHandler {
    /** A well-formed packet, in the order of arrival; never while reading is paused. */
    void onPacket(MqttPacket packet);

    /**
     * The peer sent something that is no packet of its version. The handler answers with the reason code where the
     * protocol version can and closes; no packet follows.
     *
     * @param reason the reason code of the specification
     * @param detail what was wrong, with the clause; fit for a log line and a Reason String
     */
    void onViolation(ReasonCode reason, String detail);

    /** So many bytes of packets have come from the client, without what TLS and WebSocket add. */
    default void onReceived(int bytes) {}

    /**
     * A packet of this size has arrived in part, and the transport is about to reserve memory for its rest. If the handler pauses reading,
     * nothing is reserved, and it is called again after it resumes.
     */
    default void onLargePacket(int size) {}

    /** So many bytes of packets have been handed to the socket, or to TLS and WebSocket above it. */
    default void onSent(int bytes) {}

    /** {@link Connection#isAbandoned()} has turned true while reading is paused. The client may still read. */
    default void onAbandoned() {}

    /**
     * The client can receive nothing any more, and what is sent is discarded. The packets that have arrived still follow, whenever reading
     * is not paused, and then {@link #onClosed}.
     */
    default void onBroken() {}

    /** {@link Connection#isWritable()} has turned true again. */
    void onWritable();

    /**
     * The connection is gone, whoever closed it.
     *
     * @param cause what the transport knows: an I/O error; a {@link java.util.concurrent.TimeoutException} if no CONNECT was
     *     accepted within the handshake timeout; or null when the peer or the core closed it gracefully
     */
    void onClosed(Throwable cause);
}
