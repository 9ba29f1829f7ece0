package org.rmqtt.core.routing;

import org.rmqtt.api.connection.SessionLoop;

/** A client whose session lives on this node, as routing sees it. */
public interface LocalClient extends Recipient {

    /** The client identifier. */
    String clientId();

    /** The loop that owns the session; it never changes. */
    SessionLoop loop();

    /** Whether it has a connection now; any thread, a hint. */
    boolean isOnline();

    /** Whether its queue has no room for a message of a shared group; any thread, a hint. */
    default boolean isFull() {
        return false;
    }

    /**
     * Whether the client takes a message from this node; on its loop, right before it is delivered.
     *
     * @param index the routing index of the message: a client that this node got later has it from its old owner
     */
    boolean takes(long index);
}
