package org.rmqtt.transport.connection;

import org.rmqtt.api.packet.Connect;

/** Follows a connection until its CONNECT is accepted or refused. Called on the connection's loop. */
public interface ConnectObserver {
    /** A well-formed CONNECT has arrived. */
    void onConnect(Connect connect);

    /** The core has accepted the CONNECT. */
    void onAccepted();

    /** The connection is refused. Only the first reason counts. */
    void onRefused(String reason);

    /** The number of connections of the listener that have no CONNACK yet. */
    int pendingHandshakes();
}
