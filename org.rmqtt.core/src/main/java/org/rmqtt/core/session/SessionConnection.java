package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;

/** The connection that a session has now and then, as far as the session knows it. Confined to the session's loop. */
public interface SessionConnection {
    /** How long the session lives without the connection. */
    long sessionExpirySeconds();

    /** Whether the broker leaves the client's acknowledgements unread, for a reason of its own. */
    boolean isReadPaused();

    /** Only for a link: an outgoing message as it is sent; null if the link's gate withholds it. */
    Message shownToLink(Message message);

    /** Disconnects the client, and logs why; its session stays. */
    void expel(ReasonCode reason, String detail);

    /** The session belongs to somebody else now, or is over; it has detached already. */
    void loseSession(ReasonCode reason, String detail);
}
