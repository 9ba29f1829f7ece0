package org.rmqtt.api.connection;

import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.throttle.ThrottleReporter;

/** The service of the core that takes in new connections. */
@ProviderType
public interface ConnectionGate {
    /**
     * Takes in a connection on which nothing has been read yet. Called on the connection's loop.
     *
     * @return the handler that gets everything that happens on the connection from now on
     */
    ConnectionHandler open(Connection connection);

    /** Where a listener reports the connections that it slows down. */
    default ThrottleReporter throttleReporter() {
        return ThrottleReporter.NONE;
    }

    /**
     * Whether the node is overloaded, so that a listener should let its next handshake wait. Does not block; any
     * thread.
     *
     * @param handshakes how many handshakes of the listener are in progress
     */
    default boolean isBusy(int handshakes) {
        return false;
    }
}
