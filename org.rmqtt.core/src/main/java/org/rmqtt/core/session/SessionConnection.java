package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.ReasonCode;

/** The connection that a session has now and then, as far as the session knows it. Confined to the session's loop. */
public interface SessionConnection {
    /** How long the session lives without the connection. */
    long sessionExpirySeconds();

    /** Whether the broker leaves the client's acknowledgements unread, for a reason of its own. */
    boolean isReadPaused();

    /** Disconnects the client, and logs why; its session stays. */
    void expel(ReasonCode reason, String detail);

    /** The session belongs to somebody else now, or is over; it has detached already. */
    void loseSession(ReasonCode reason, String detail);
}
