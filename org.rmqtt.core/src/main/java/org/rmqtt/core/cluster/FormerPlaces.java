package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.core.cluster.peer.MovedClient;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;

/** Which nodes had the clients with copies when this node followed the shared state last. */
final class FormerPlaces {
    private final Map<String, Place> places = new HashMap<>();

    /** The node that had the inbox of a client, and the index from which it had it. */
    private record Place(NodeRef owner, long inbox, long term) {}

    FormerPlaces(BrokerState state) {
        for (ClientRecord client : state.clients()) {
            if (client.inbox() != null) {
                places.put(
                        client.clientId(),
                        new Place(
                                client.owner(),
                                client.inbox().id(),
                                client.inbox().term()));
            }
        }
    }

    /** The clients that other nodes have by now, or that have been at another node meanwhile. */
    List<MovedClient> movedBy(BrokerState now) {
        List<MovedClient> moved = new ArrayList<>();
        for (ClientRecord client : now.clients()) {
            Place old = client.inbox() == null ? null : places.get(client.clientId());
            // messages for a session that has ended do not follow its successor
            if (old != null
                    && old.inbox() == client.inbox().id()
                    && (old.owner().id() != client.owner().id()
                            || old.term() != client.inbox().term())) {
                moved.add(new MovedClient(
                        client.clientId(),
                        old.owner(),
                        client.owner(),
                        old.term(),
                        now.appliedIndex(),
                        List.copyOf(client.subscriptions())));
            }
        }
        return moved;
    }
}
