package org.rmqtt.core.cluster.failover;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;

/**
 * Frees the outdated replicas of a full node if {@code min_replicas} is 1. A removed follower normally retains its records until two
 * other nodes have the inbox. A full node gets no replica, though, so those records could keep it full forever.
 */
final class OutdatedReplicas {
    private final ReplicaStore store;
    private final Supplier<Collection<ClientRecord>> clients;

    /** The responsive nodes, whose inboxes need no last resort here; empty while this node frees nothing. */
    private volatile List<NodeRef> primaries = List.of();

    OutdatedReplicas(ReplicaStore store, Supplier<Collection<ClientRecord>> clients) {
        this.store = store;
        this.clients = clients;
    }

    /** Checks all inboxes if this node has become full, or other nodes respond now; the cluster's thread. */
    void review(ClusterCapacity capacity, List<NodeRef> responsive) {
        boolean frees = capacity.of(capacity.ownNode()) == Capacity.FULL && capacity.minReplicas() == 1;
        List<NodeRef> before = primaries;
        primaries = frees ? responsive : List.of();
        if (!before.containsAll(primaries)) {
            clients.get().forEach(this::check);
        }
    }

    /** Checks one inbox; any thread. */
    void check(ClientRecord client) {
        InboxPlace place = client.inbox();
        if (place != null && primaries.contains(client.owner())) {
            store.dropOutdated(client.clientId(), place.id());
        }
    }
}
