package org.rmqtt.core.session;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerEvent.Handshake;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.plugin.EventType;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.StateObserver;

/**
 * Emits the events that begin and end connections and sessions, in order for each client id. Two sessions of a client id may be on different
 * loops, so whichever loop comes first reports the end of the older one. The events are queued under the lock of the client id's map entry.
 * Thread-safe.
 */
public final class Presence implements StateObserver {
    private final Environment env;
    private final long nodeId;
    private final Events events;
    private final SessionRegistry registry;
    private final ConnectionNumbers numbers;

    /** By client id, the connections whose end is not reported yet. */
    private final ConcurrentHashMap<String, Online> online = new ConcurrentHashMap<>();

    private record Online(Session session, long number) {}

    /** What the replicated state knows of a connection on another node. */
    public record RemoteConnection(long nodeId, String clientId, long number, LastConnect lastConnect) {
        /** The client's current connection. */
        public static RemoteConnection of(ClientRecord client) {
            return new RemoteConnection(
                    client.owner().id(), client.clientId(), client.connectionNumber(), client.lastConnect());
        }
    }

    /** For the sessions of one node. */
    public Presence(Environment env, long nodeId, Events events, SessionRegistry registry) {
        this.env = env;
        this.nodeId = nodeId;
        this.events = events;
        this.registry = registry;
        this.numbers = new ConnectionNumbers(env);
    }

    /** Proposes the numbers of this node's connections. */
    public ConnectionNumbers numbers() {
        return numbers;
    }

    void connected(Session session, Handshake handshake, boolean sessionPresent, long number) {
        online.compute(session.clientId(), (clientId, previous) -> {
            if (registry.get(clientId) != session) {
                // the connection has been superseded during its CONNECT, and its successor may be reported already
                return previous;
            }
            if (previous != null) {
                emitDisconnected(previous, ReasonCode.SESSION_TAKEN_OVER, "another connection uses the client id");
            }
            if (!sessionPresent && events.wants(EventType.SESSION_CREATED)) {
                events.emit(
                        EventType.SESSION_CREATED,
                        new BrokerEvent.SessionCreated(session.client(), env.currentTimeMillis()));
            }
            return emitConnected(session, handshake, sessionPresent, number);
        });
    }

    void disconnected(Session session, ReasonCode reason, String detail) {
        online.computeIfPresent(session.clientId(), (clientId, current) -> end(current, session, reason, detail));
    }

    /** Reports the end of a session, once. If it still has a connection, another session has replaced it. */
    public void terminated(Session session, String why) {
        online.compute(session.clientId(), (clientId, current) -> {
            Online remaining = end(current, session, ReasonCode.SESSION_TAKEN_OVER, why);
            if (!session.isEndReported && events.wants(EventType.SESSION_TERMINATED)) {
                events.emit(
                        EventType.SESSION_TERMINATED,
                        new BrokerEvent.SessionTerminated(clientId, session.client(), why, env.currentTimeMillis()));
            }
            session.isEndReported = true;
            return remaining;
        });
    }

    /** Returns what stays online. */
    private @Nullable Online end(@Nullable Online current, Session session, ReasonCode reason, String detail) {
        if (current == null || current.session() != session) {
            return current;
        }
        emitDisconnected(current, reason, detail);
        return null;
    }

    /** Another state is installed. Connections that it has renumbered are reported again, since other nodes report them as lost. */
    public void follow(BrokerState state) {
        numbers.observe(state.lastConnectionNumber());
        for (ClientRecord client : state.clients()) {
            if (client.isOnline() && client.isImported() && client.owner().id() == nodeId) {
                online.computeIfPresent(
                        client.clientId(), (clientId, current) -> renumber(current, client.connectionNumber()));
            }
        }
    }

    private Online renumber(Online current, long number) {
        if (number <= current.number()) {
            return current;
        }
        emitDisconnected(current, ReasonCode.SUCCESS, "node " + nodeId + " lost its cluster membership");
        ConnectionHistory history = current.session().history();
        Handshake handshake = new Handshake(history.cleanStart(), history.keepAliveSeconds(), List.of());
        return emitConnected(current.session(), handshake, true, number);
    }

    @Override
    public void changed(ClientRecord client) {
        numbers.observe(client.connectionNumber());
    }

    @Override
    public void connectionLost(ClientRecord client, NodeRef reporter) {
        if (reporter.id() == nodeId) {
            reportLost(RemoteConnection.of(client), "was declared down");
        }
    }

    /** Reports the end of a connection on behalf of its node. {@code failure} says what happened to that node. */
    public void reportLost(RemoteConnection connection, String failure) {
        if (events.wants(EventType.CLIENT_DISCONNECTED)) {
            events.emit(
                    EventType.CLIENT_DISCONNECTED,
                    new BrokerEvent.ClientDisconnected(
                            LastConnects.client(
                                    connection.clientId(),
                                    connection.lastConnect().proto()),
                            ReasonCode.SERVER_UNAVAILABLE,
                            "node " + connection.nodeId() + " " + failure,
                            env.currentTimeMillis(),
                            connection.number(),
                            connection.nodeId()));
        }
    }

    private Online emitConnected(Session session, Handshake handshake, boolean sessionPresent, long number) {
        if (events.wants(EventType.CLIENT_CONNECTED)) {
            events.emit(
                    EventType.CLIENT_CONNECTED,
                    new BrokerEvent.ClientConnected(
                            session.client(), handshake, sessionPresent, env.currentTimeMillis(), number));
        }
        return new Online(session, number);
    }

    private void emitDisconnected(Online connection, ReasonCode reason, String detail) {
        if (events.wants(EventType.CLIENT_DISCONNECTED)) {
            events.emit(
                    EventType.CLIENT_DISCONNECTED,
                    new BrokerEvent.ClientDisconnected(
                            connection.session().client(),
                            reason,
                            detail,
                            env.currentTimeMillis(),
                            connection.number(),
                            0));
        }
    }
}
