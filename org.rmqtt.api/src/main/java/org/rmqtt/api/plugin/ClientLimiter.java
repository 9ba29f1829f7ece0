package org.rmqtt.api.plugin;

import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;

/**
 * Sets the limits of a connection, once, after authentication; RMQTT's {@code Fitter}. They override those of the listener and
 * of the authenticator's grant. If several limiters set the same limit, the highest ranking wins.
 *
 * <p>Called on the connection's loop: it must be quick and must not block. If it throws, the client is refused with Server
 * unavailable. With the service property {@code rmqtt.guards}, it is still called while its bundle is updated.
 */
@ConsumerType
public interface ClientLimiter {
    /** The limits of an authenticated client; {@link ClientLimits#NONE} to change nothing. */
    ClientLimits limits(ClientInfo client);
}
