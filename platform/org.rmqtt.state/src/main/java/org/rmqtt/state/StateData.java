package org.rmqtt.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.state.Command.NodeRef;

/** What a {@link BrokerState} consists of. Written by the applier only; an image reads the clients beside it. */
final class StateData {
    final TreeMap<Long, NodeRecord> nodes = new TreeMap<>();
    /** What each node keeps inboxes in, whether it is up or not. */
    final TreeMap<Long, Long> stores = new TreeMap<>();

    final CopyCounts copies = new CopyCounts();
    final Map<String, ClientRecord> clients = new ConcurrentHashMap<>();

    /** The ids of the clients that are the queue of a feed on one node. */
    final Set<String> nodeFeeds = new TreeSet<>();

    /** The ids of the clients that are the queue of a feed for all nodes. */
    final Set<String> commonFeeds = new TreeSet<>();

    /** The ids of the sessions of accepted site links, by link name. A link has several if its tenant has changed. */
    final Map<String, Set<String>> linkSessions = new TreeMap<>();

    final Obligations obligations = new Obligations(this);
    final SubscriptionBook subscriptions = new SubscriptionBook(this);
    final SettingsBook settings = new SettingsBook();
    long appliedIndex;
    long timeMillis;
    int level = BrokerState.FIRST_LEVEL;
    long digest;
    long lastConnectionNumber;
    volatile Zones zones = Zones.NONE;
    private StateObserver observer;
    private volatile StateImage image;
    private int cut;

    StateData(StateObserver observer) {
        this.observer = observer;
    }

    StateObserver observer() {
        return observer;
    }

    void observe(StateObserver newObserver) {
        observer = newObserver;
    }

    /** A standalone log has no older release to agree with. */
    boolean recordsIdentities() {
        return level >= BrokerState.SHARES_SETTINGS || appliedIndex >= BrokerState.FIRST_STANDALONE_INDEX;
    }

    boolean fencesClaims() {
        return level >= BrokerState.FENCES_CLAIMS || appliedIndex >= BrokerState.FIRST_STANDALONE_INDEX;
    }

    void setZone(long node, String zone) {
        if (level >= BrokerState.HAS_ZONES) {
            zones = zones.with(node, zone);
        }
    }

    /** A connected client does, unless its owner may lack a part of its inbox. */
    boolean leavesWithOwner(ClientRecord client) {
        InboxPlace place = level >= BrokerState.BACKFILLS ? client.inbox : null;
        return client.online
                && (place == null || (!place.isBackfilling() && place.copies().contains(client.owner.id())));
    }

    boolean isUp(NodeRef node) {
        NodeRecord record = nodes.get(node.id());
        return record != null && record.ref().equals(node);
    }

    /** The node that is up with the highest weight for this client (rendezvous hashing): stable when others come and go. */
    Optional<NodeRef> adopter(String clientId) {
        return heaviest(clientId, node -> true);
    }

    /** The same among some nodes, by their ids. */
    Optional<NodeRef> heaviest(String clientId, LongPredicate which) {
        NodeRef best = null;
        long bestWeight = 0;
        for (NodeRecord node : nodes.values()) {
            if (!which.test(node.ref().id())) {
                continue;
            }
            long weight = Rendezvous.weight(clientId, node.ref().id());
            if (best == null || Long.compareUnsigned(weight, bestWeight) > 0) {
                best = node.ref();
                bestWeight = weight;
            }
        }
        return Optional.ofNullable(best);
    }

    List<ClientRecord> ownedBy(NodeRef node) {
        List<ClientRecord> owned = new ArrayList<>();
        for (ClientRecord client : clients.values()) {
            if (client.owner.equals(node)) {
                owned.add(client);
            }
        }
        owned.sort(Comparator.comparing(ClientRecord::clientId));
        return owned;
    }

    /** The inbox of a client is at another place; null if it has none any more. */
    void place(ClientRecord client, InboxPlace place) {
        copies.change(client.inbox, place);
        client.inbox = place;
    }

    // ---- images

    /** A new record belongs to no image that is being written. */
    ClientRecord create(String clientId) {
        ClientRecord client = new ClientRecord(clientId);
        client.cut = cut;
        clients.put(clientId, client);
        if (InnerIds.nodeOfFeed(clientId) > 0) {
            nodeFeeds.add(clientId);
        } else if (InnerIds.nodeOfFeed(clientId) == 0) {
            commonFeeds.add(clientId);
        } else if (LinkIds.isDataSession(clientId)) {
            linkSessions
                    .computeIfAbsent(LinkIds.nameOfSession(clientId), name -> new TreeSet<>())
                    .add(clientId);
        }
        return client;
    }

    /** A record is about to change: an image that still needs it takes it as it is. */
    void touch(ClientRecord client) {
        StateImage current = image;
        if (current != null) {
            current.save(client);
        }
    }

    StateImage capture() {
        if (image != null) {
            throw new IllegalStateException("a snapshot is already in progress");
        }
        cut++;
        image = new StateImage(this, cut);
        return image;
    }

    boolean isBeingWritten() {
        return image != null;
    }

    void forget(StateImage closed) {
        if (image == closed) {
            image = null;
        }
    }
}
