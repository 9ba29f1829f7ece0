package org.rmqtt.core.cluster.handover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.StateObserver;
import org.rmqtt.core.state.Subscription;

/**
 * What becomes of others while a node joins: it is up for them from its NodeUp on, and may adopt sessions, but nothing of
 * it follows the state before all is imported. Written by the applier, told to those whom it concerns when this node
 * follows.
 */
public final class MovesWhileJoining implements StateObserver {
    private final long ownNode;
    private final Map<String, Adoption> adoptions = new LinkedHashMap<>();
    private final List<Stay> stays = new ArrayList<>();
    private final List<Departure> departures = new ArrayList<>();
    private long index;

    /**
     * A session that this node has adopted.
     *
     * @param since the index from which its old owner had it
     */
    record Adoption(long index, NodeRef oldOwner, long since, boolean handover) {}

    /** A session that this node had adopted when its client connected elsewhere. */
    record Stay(ClientRecord client, Adoption adoption, long lostAt, long heir, List<Subscription> subscriptions) {}

    private record Departure(NodeRef node, Gone how, long index) {}

    /** For the node with this id; nothing has happened yet. */
    public MovesWhileJoining(long ownNode) {
        this.ownNode = ownNode;
    }

    @Override
    public void begin(long newIndex) {
        index = newIndex;
    }

    @Override
    public void moved(ClientRecord client, NodeRef oldOwner, boolean handover) {
        if (client.inbox() != null) {
            // what it holds comes from its copies, whatever happened meanwhile
            return;
        }
        if (client.owner().id() == ownNode) {
            // who is connected has been imported by this node, which knows that by the reply
            if (!client.isOnline()) {
                adoptions.put(client.clientId(), new Adoption(index, oldOwner, client.formerSince(), handover));
            }
            return;
        }
        Adoption adoption = adoptions.remove(client.clientId());
        if (adoption != null && handover) {
            stays.add(new Stay(client, adoption, index, client.owner().id(), List.copyOf(client.subscriptions())));
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (node.id() != ownNode) {
            departures.add(new Departure(node, how, index));
        }
    }

    /** Tells which sessions have come to this node, and whether they are still here; before routes lead to them. */
    public void tellAdoptions(BrokerState state, SessionMover mover) {
        adoptions.forEach((clientId, each) -> {
            ClientRecord client = state.client(clientId);
            if (client != null
                    && each.oldOwner().id() != ownNode
                    && client.owner().id() == ownNode
                    && client.epoch() == each.index()) {
                mover.begin(each.index());
                mover.moved(client, each.oldOwner(), each.handover());
                mover.end(each.index());
            }
        });
        List<Long> others = state.nodes().stream()
                .map(NodeRef::id)
                .filter(id -> id != ownNode)
                .toList();
        stays.forEach(each -> mover.passOn(each, others));
    }

    /** Tells which nodes have gone in a life of this node; once it follows the state. */
    public void tellDepartures(NodeRef own, StateObserver mover, PeerHub hub) {
        for (Departure each : departures) {
            if (each.index() > own.incarnation()) {
                mover.begin(each.index());
                mover.nodeGone(each.node(), each.how());
                mover.end(each.index());
                hub.hasGone(each.node(), each.how(), each.index());
            }
        }
    }
}
