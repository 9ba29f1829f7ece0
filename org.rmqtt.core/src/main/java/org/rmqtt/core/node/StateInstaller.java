package org.rmqtt.core.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.StateObservers;

/**
 * Puts another state behind the running broker: builds its routing table beside the old one, gives every session its
 * epoch there, makes sessions for clients that have none here, and parts with those that the state knows elsewhere or not
 * at all. Call it while nothing is applied to the state.
 */
public final class StateInstaller {
    private final long ownNode;
    private final List<SessionLoop> loops;
    private final SessionRegistry registry;
    private final Function<String, Session> shells;
    private final Routing routing;
    private final ObligationRunner obligations;
    private final Presence presence;

    /** For one node; {@code shells} makes a session without a connection. */
    public StateInstaller(
            long ownNode,
            List<SessionLoop> loops,
            SessionRegistry registry,
            Function<String, Session> shells,
            Routing routing,
            ObligationRunner obligations,
            Presence presence) {
        this.ownNode = ownNode;
        this.loops = loops;
        this.registry = registry;
        this.shells = shells;
        this.routing = routing;
        this.obligations = obligations;
        this.presence = presence;
    }

    /**
     * Installs a state. What it owes is to be carried out once this node reaches the others that it says are up.
     *
     * @param before observers to be told before the routing table
     * @param after observers to be told after it
     * @param withRoutes what loops have to know before they route by the new table
     * @return what is to observe the state from now on
     */
    public StateObserver install(
            BrokerState state,
            SessionMover mover,
            List<StateObserver> before,
            List<StateObserver> after,
            Runnable withRoutes) {
        for (ClientRecord client : state.clients()) {
            if (!mover.install(client, registry.get(client.clientId()))
                    && client.owner().id() == ownNode) {
                adopt(client, registry.getOrMake(client.clientId(), shells));
            }
        }
        for (Session session : registry.all()) {
            ClientRecord client = state.client(session.clientId());
            if (client == null || client.owner().id() != ownNode) {
                mover.takeOver(session);
            }
        }
        RoutingTable table = new RoutingTable(ownNode, loops.size(), registry::get, routing.indexes());
        table.fill(state);
        table.whileMoving(() -> {
            routing.replace(table);
            withRoutes.run();
        });

        presence.follow(state);
        List<StateObserver> all = new ArrayList<>(before);
        all.add(table);
        all.add(obligations);
        all.add(presence);
        all.addAll(after);
        return new StateObservers(all);
    }

    /** Gives a session what the shared state says about its client. */
    public static void adopt(ClientRecord client, Session session) {
        session.rebase(client.epoch());
        int subscriptions = client.subscriptions().size();
        int maxQueue = client.maxQueue();
        session.loop().execute(() -> session.replicated(subscriptions, maxQueue));
    }
}
