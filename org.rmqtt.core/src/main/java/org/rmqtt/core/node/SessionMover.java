package org.rmqtt.core.node;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.ClientRecord;

/** Moves sessions between this node and others when a state is installed. Called while nothing is applied. */
public interface SessionMover {
    /**
     * Starts or stops the replication of a client's session, before the routes of the new state take effect.
     *
     * @param session the session of the client on this node, if there is one
     * @return false if the session has no replicas, so that the caller must adopt it
     */
    boolean install(ClientRecord client, @Nullable Session session);

    /** Ends a session that the new state assigns to another node, or does not have. */
    void takeOver(Session session);
}
