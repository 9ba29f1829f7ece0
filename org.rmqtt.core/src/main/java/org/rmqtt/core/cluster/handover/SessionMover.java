package org.rmqtt.core.cluster.handover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.peer.LaneSet;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.routing.Departures;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.StateObserver;
import org.rmqtt.core.state.Subscription;
import org.rmqtt.wire.BarrierProto;
import org.rmqtt.wire.ItemProto;

/**
 * Lets sessions follow their clients: makes a place for one that comes, sends away one that goes, and tells its old owner
 * when this node has nothing more for it. Called by the applier, before the routes change.
 */
public final class SessionMover implements StateObserver {
    private final long ownNode;
    private final List<SessionLoop> loops;
    private final SessionRegistry registry;
    private final Function<String, Session> shells;
    private final NodeDelivery nodeDelivery;
    private final PeerHub hub;
    private final Departures departures;
    private final Handovers handovers;
    private final ClusterSide settings;
    private final List<Runnable> afterwards = new ArrayList<>();
    private long index;

    /**
     * The mover of this node.
     *
     * @param shells makes a session without a connection
     */
    public SessionMover(
            long ownNode,
            List<SessionLoop> loops,
            SessionRegistry registry,
            Function<String, Session> shells,
            NodeDelivery nodeDelivery,
            PeerHub hub,
            Departures departures,
            Handovers handovers,
            ClusterSide settings) {
        this.ownNode = ownNode;
        this.loops = loops;
        this.registry = registry;
        this.shells = shells;
        this.nodeDelivery = nodeDelivery;
        this.hub = hub;
        this.departures = departures;
        this.handovers = handovers;
        this.settings = settings;
    }

    @Override
    public void begin(long newIndex) {
        index = newIndex;
    }

    @Override
    public void moved(ClientRecord client, NodeRef oldOwner, boolean handover) {
        if (client.inbox() != null) {
            // see InboxMover
            return;
        }
        boolean wasHere = oldOwner.id() == ownNode;
        boolean isHere = client.owner().id() == ownNode;
        if (isHere) {
            comes(client, oldOwner, handover && !wasHere);
        } else if (wasHere && handover) {
            goes(client);
        } else if (!handover
                && client.formerGiver() != null
                && client.formerGiver().id() == ownNode) {
            afterwards.add(() -> handovers.tellAdopter(client, oldOwner.id()));
        }
        if (handover && !wasHere) {
            BarrierProto barrier = BarrierProto.newBuilder()
                    .setClientId(client.clientId())
                    .setEpoch(index)
                    .setLanes(hub.laneCount())
                    .build();
            ItemProto item =
                    ItemProto.newBuilder().setIndex(index).setBarrier(barrier).build();
            afterwards.add(() ->
                    loops.forEach(loop -> loop.execute(() -> hub.lanes(loop).send(oldOwner.id(), item, null, null))));
        }
    }

    private void comes(ClientRecord client, NodeRef oldOwner, boolean handover) {
        Session session = StateInstaller.place(client, registry, shells);
        if (oldOwner.id() != ownNode) {
            session.transfer().gained(index, client.formerSince());
            if (departures.find(client.clientId()) != null) {
                session.transfer().comesFromTwo();
            }
        }
        if (handover) {
            handovers.expect(session, index, oldOwner.id());
        }
        if (!handover && oldOwner.id() != ownNode) {
            session.transfer().adopted(index, oldOwner.id());
            adopts(client, session, oldOwner);
        }
    }

    /** The dead node may not have got everything from the one that the client was at before, which has it then. */
    private void adopts(ClientRecord client, Session session, NodeRef deadNode) {
        NodeRef giver = client.formerGiver();
        handovers.expectBack(session, index, deadNode.id());
        if (giver != null && giver.equals(hub.peer(giver.id()))) {
            handovers.expect(session, client.formerSince(), giver.id());
        }
    }

    private void goes(ClientRecord client) {
        Session session = registry.get(client.clientId());
        long epoch = index;
        long newOwner = client.owner().id();
        if (session == null) {
            SessionLoop first = loops.get(0);
            LaneSet lanes = hub.lanes(first);
            afterwards.add(
                    () -> first.execute(() -> handovers.sendNothing(lanes, client.clientId(), epoch, epoch, newOwner)));
            return;
        }
        List<Long> nodes = hub.peers().stream().map(NodeRef::id).toList();
        DepartingSession departing = depart(client, session, nodes);
        afterwards.add(() -> sendOwnBarriers(departing));
    }

    /**
     * A session whose client another node owns leaves.
     *
     * @param nodes the other nodes that may still have something for it
     */
    DepartingSession depart(ClientRecord client, Session session, List<Long> nodes) {
        registry.remove(session);
        return depart(session, client.epoch(), client.owner().id(), client.subscriptions(), nodes);
    }

    /**
     * A session had come to this node and gone on before this node followed the state: what was for it here follows it, and
     * whoever has it hears when there is no more.
     *
     * @param nodes as above
     */
    void passOn(MovesWhileJoining.Stay stay, List<Long> nodes) {
        MovesWhileJoining.Adoption adoption = stay.adoption();
        Session session = shells.apply(stay.client().clientId());
        int maxQueue = stay.client().maxQueue();
        session.loop().execute(() -> session.replicated(stay.subscriptions().size(), maxQueue));
        session.transfer().gained(adoption.index(), adoption.since());
        if (adoption.handover()) {
            handovers.expect(session, adoption.index(), adoption.oldOwner().id());
        } else {
            session.transfer().adopted(adoption.index(), adoption.oldOwner().id());
        }
        sendOwnBarriers(depart(session, stay.lostAt(), stay.heir(), stay.subscriptions(), nodes));
    }

    private DepartingSession depart(
            Session session, long lostAt, long heir, Collection<Subscription> subscriptions, List<Long> nodes) {
        List<LocalSubscription> wanted = subscriptions.stream()
                .filter(each -> !each.isShared())
                .map(each -> new LocalSubscription(session, each, lostAt))
                .toList();
        DepartingSession departing =
                new DepartingSession(session, lostAt, heir, wanted, nodes, hub.absent(), loops.size(), handovers);
        departures.add(departing);
        SessionLoop home = session.loop();
        // a DISCONNECT that has come counts, even if nobody has read that yet
        home.execute(() -> home.afterInput(() -> departing.begin(settings.handoverLimitMillis())));
        return departing;
    }

    /** Lets each loop of this node say when it has nothing more for a session; once no table leads to the session here. */
    void sendOwnBarriers(DepartingSession departing) {
        SessionLoop home = departing.session().loop();
        loops.forEach(loop -> loop.execute(() -> nodeDelivery.on(loop).after(home, departing::ownBarrier)));
    }

    @Override
    public void nodeUp(NodeRef node) {
        long upAt = index;
        if (node.id() != ownNode) {
            afterwards.add(() -> handovers.sendBarriers(upAt, node.id()));
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (how == Gone.DOWN) {
            handovers.nodeDied(node.id(), index);
        }
        departures.forEach(departure -> {
            DepartingSession departing = (DepartingSession) departure;
            departing.session().loop().execute(() -> departing.nodeGone(node.id()));
        });
    }

    @Override
    public void end(long newIndex) {
        if (!afterwards.isEmpty()) {
            afterwards.forEach(Runnable::run);
            afterwards.clear();
        }
    }
}
