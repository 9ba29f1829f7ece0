package org.rmqtt.core.cluster.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.node.StateInstaller;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;

/**
 * Moves a replicated session to its new primary, in a take-over or a failover. Each node applies the same command, and does the steps of
 * its role:
 *
 * <ol>
 *   <li>The command names a new primary and starts a new term. This fences the previous primary, because a follower accepts only changes
 *       of the current term.
 *   <li>The previous primary unregisters its session. Requests for the inbox wait from here until step 5.
 *   <li>The new primary registers a recovering session, which holds the messages that are routed to it.
 *   <li>The routing table changes. Each node resends to the new primary what the previous one has not acknowledged.
 *   <li>The previous primary, if it is alive, ends its session and turns the records into a replica.
 *   <li>The new primary reads the inbox from exactly one replica ({@link InboxRecovery}). It starts at once if the client is connected, and
 *       otherwise waits in the {@link RecoveryQueue}. The previous primary is not required.
 *   <li>The session resumes, and the {@link PlacementScheduler} restores the number of replicas.
 * </ol>
 *
 * <p>Confined to the applier, which calls this observer before the routing table and {@link #afterRoutes} after it. Steps 5 and 6 run on
 * the session's loop. They must follow step 4: until then a message can still reach the previous session and be acknowledged.
 */
public final class InboxMover implements StateObserver {
    private final long ownNode;
    private final ReplicaManager replicas;
    private final SessionRegistry registry;
    private final Function<String, LoopContext> homes;

    /** The tasks that wait for the routing table to change. */
    private final List<Runnable> deferred = new ArrayList<>();

    private long commandIndex;

    /** {@code homes} chooses the loop of a session that arrives without a connection. */
    public InboxMover(ReplicaManager replicas, SessionRegistry registry, Function<String, LoopContext> homes) {
        this.ownNode = replicas.ownNode();
        this.replicas = replicas;
        this.registry = registry;
        this.homes = homes;
    }

    /** Step 1 has been applied. {@code oldOwner} may be an earlier incarnation of this node, which then has both roles. */
    @Override
    public void moved(ClientRecord client, NodeRef oldOwner) {
        Session session = oldOwner.id() == ownNode ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.residence().disown();
        }
        if (client.inbox() == null) {
            // a node has joined with a newer connection of a clean client
            Optional.ofNullable(session).ifPresent(this::takeOver);
            return;
        }
        if (oldOwner.id() == ownNode) {
            resign(client.inbox(), session);
        }
        if (client.owner().id() == ownNode) {
            becomePrimary(client, oldOwner.id());
        }
    }

    /** Steps 2 and 5. */
    void resign(InboxPlace place, @Nullable Session session) {
        ReplicaStore store = replicas.store();
        store.expect(place.id());
        if (session == null) {
            store.surrendered(place.id(), null);
            return;
        }
        registry.remove(session);
        SessionLoop loop = session.loop();
        Runnable surrender = () -> store.surrendered(
                place.id(), LocalPrimaries.surrender(session, "the client belongs to another node now"));
        // a DISCONNECT that has arrived counts, even if it has not been read yet
        deferred.add(() -> loop.execute(() -> loop.afterInput(surrender)));
    }

    /** Steps 3 and 6. */
    void becomePrimary(ClientRecord client, long previousPrimary) {
        Optional.ofNullable(registry.get(client.clientId())).ifPresent(this::takeOver);
        // not the current index: if this node has just joined, others have sent messages here since the term began
        long term = client.inbox().term();
        Session session = Session.recovering(client.clientId(), homes.apply(client.clientId()), client.epoch(), term);
        registry.replace(session);
        StateInstaller.adopt(client, session);
        InboxRecovery recovery = new InboxRecovery(replicas, session, client.inbox(), previousPrimary);
        replicas.recoveries().register(recovery);
        session.context().delivery().persistence().journal().hasSessions();
        deferred.add(() -> session.loop().execute(() -> {
            if (client.isOnline()) {
                recovery.begin();
            } else {
                replicas.recoveries().add(recovery);
            }
        }));
    }

    /** Ends a session that another one has replaced. */
    void takeOver(Session session) {
        registry.remove(session);
        session.loop().execute(() -> session.end(ReasonCode.SESSION_TAKEN_OVER, "the session ended on another node"));
    }

    @Override
    public void placed(ClientRecord client) {
        replicas.store().placed(client);
        replicas.scheduler().placed(client);
        Session session = client.owner().id() == ownNode ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop().execute(() -> replicas.updateFollowers(session));
        }
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        InboxPlace place = client.inbox();
        if (place != null) {
            if (leavesInbox(why)) {
                retainForHandover(client, place, why);
            }
            replicas.store().removed(client);
            replicas.placement().removed(client, why);
            InboxRecovery lost =
                    place.copies().isEmpty() ? replicas.recoveries().get(place.id()) : null;
            if (lost != null && why == Removal.TERMINATED) {
                endLost(lost.session());
            }
        }
        Session session = why == Removal.NODE_LEFT ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop()
                    .execute(() -> Optional.ofNullable(LocalPrimaries.replicasOf(session))
                            .ifPresent(ReplicaSet::goOnAlone));
        }
    }

    private static void endLost(Session session) {
        String reason = "all replicas of the session are lost";
        session.loop().execute(() -> session.end(ReasonCode.UNSPECIFIED_ERROR, reason, DropCause.STORAGE_FAILURE));
    }

    /** Other members of shared groups may get entries of the inbox. */
    private void retainForHandover(ClientRecord client, InboxPlace last, Removal why) {
        replicas.ended().onRemoved(client, last, why, commandIndex);
        if (client.owner().id() == ownNode) {
            Session session = registry.get(client.clientId());
            deferred.add(() -> replicas.ended().onRemovedHere(session, last));
        }
    }

    private static boolean leavesInbox(Removal why) {
        return why != Removal.NODE_LEFT && why != Removal.LOST;
    }

    /** Notes the sessions that end while this node is not a member. */
    static StateObserver replayObserver(EndedInboxes ended) {
        return new StateObserver() {
            @Override
            public void removed(ClientRecord client, Removal why) {
                InboxPlace last = client.inbox();
                if (last != null && leavesInbox(why)) {
                    ended.onReplayed(client, last, why);
                }
            }
        };
    }

    @Override
    public void begin(long index) {
        commandIndex = index;
    }

    @Override
    public void nodeUp(NodeRef node) {
        incarnationChanged(node.id());
        deferred.add(() -> replicas.ended().onNodeUp(node.id()));
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        incarnationChanged(node.id());
        replicas.ended().onNodeGone(node.id());
    }

    private void incarnationChanged(long node) {
        if (node != ownNode) {
            deferred.add(() -> replicas.onLoops(loop -> loop.restarted(node)));
        }
    }

    /** The observer that follows the routing table, and starts steps 5 and 6. */
    public StateObserver afterRoutes() {
        return new StateObserver() {
            @Override
            public void end(long index) {
                runDeferred();
                replicas.scheduler().commandApplied();
            }
        };
    }

    void runDeferred() {
        if (!deferred.isEmpty()) {
            deferred.forEach(Runnable::run);
            deferred.clear();
        }
    }
}
