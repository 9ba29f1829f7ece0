package org.rmqtt.core.client;

import java.util.List;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.session.LoopContext;

/** The contexts of all loops; takes in connections. */
public final class LoopContexts implements ConnectionGate {
    private final LoopContext[] all;
    private final LoopConnections[] connections;
    private final ConnectLimits limits;
    private final NodeAccess access;

    /** The connections in the order of their loops. */
    public LoopContexts(List<LoopConnections> connections, ConnectLimits limits, NodeAccess access) {
        this.access = access;
        this.all = connections.stream().map(LoopConnections::context).toArray(LoopContext[]::new);
        this.connections = connections.toArray(LoopConnections[]::new);
        this.limits = limits;
    }

    @Override
    public ConnectionHandler open(Connection connection) {
        return new ClientConnection(connection, this);
    }

    LoopContext of(SessionLoop loop) {
        return all[loop.index()];
    }

    LoopConnections connections(SessionLoop loop) {
        return connections[loop.index()];
    }

    ConnectLimits limits() {
        return limits;
    }

    /** Who may do what. */
    public NodeAccess access() {
        return access;
    }
}
