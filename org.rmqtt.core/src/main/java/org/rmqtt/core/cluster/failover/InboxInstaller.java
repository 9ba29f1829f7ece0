package org.rmqtt.core.cluster.failover;

import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.node.SessionMover;
import org.rmqtt.core.node.StateInstaller;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;

/**
 * Gives each inbox its role when the whole state is replaced: by a join, a snapshot or a leave. No observer sees the commands in between,
 * so this compares the sessions with the new state, and does the steps of the {@link InboxMover}. Called while nothing is applied.
 */
public record InboxInstaller(InboxMover mover, ReplicaManager replicas, SessionRegistry registry)
        implements SessionMover {
    @Override
    public boolean install(ClientRecord client, @Nullable Session session) {
        InboxPlace place = client.inbox();
        if (place == null) {
            return false;
        }
        replicas.placement().placed(client);
        boolean isPrimary = client.owner().id() == replicas.ownNode();
        if (session != null && isImportUnfinished(client)) {
            finishImport(session, place);
        } else if (session != null && isPrimary && resume(client, session, place)) {
            return true;
        }
        if (session != null) {
            mover.resign(place, session);
        }
        if (isPrimary) {
            mover.becomePrimary(client, replicas.ownNode());
        }
        return true;
    }

    /** Makes the session the primary of the inbox's first term, so that it has a replica to surrender. */
    private void finishImport(Session session, InboxPlace place) {
        InboxPlace imported = new InboxPlace(place.id(), place.id(), place.id(), place.copies());
        session.loop().execute(() -> {
            if (!session.isEnded() && !session.isReplicated() && session.inbox().isPersistent()) {
                replicas.lead(session, imported);
            }
        });
    }

    /** Lets a session continue with its own records. Returns false if it must be recovered instead. */
    private boolean resume(ClientRecord client, Session session, InboxPlace place) {
        if (isOfTerm(session, place)) {
            StateInstaller.adopt(client, session);
            session.loop().execute(() -> replicas.updateFollowers(session));
            return true;
        }
        if (!session.isReplicated()
                && (place.term() == place.id() || !replicas.scheduler().isMember())) {
            // it has started here, or this node imports it into the cluster
            StateInstaller.adopt(client, session);
            session.loop().execute(() -> {
                if (!session.isReplicated() && !session.isEnded()) {
                    replicas.lead(session, place);
                    replicas.updateFollowers(session);
                }
            });
            return true;
        }
        return false;
    }

    private static boolean isOfTerm(Session session, InboxPlace place) {
        ReplicaSet set = LocalPrimaries.replicasOf(session);
        return (set != null && set.term() == place.term())
                || session.residence().isOwnedSince(place.term());
    }

    @Override
    public void takeOver(Session session) {
        mover.takeOver(session);
    }

    /**
     * Whether an earlier attempt to join has imported a session, and has ended before this node made it a replica. The standalone
     * session then has the only records of that inbox.
     */
    public boolean isImportUnfinished(@Nullable ClientRecord client) {
        if (replicas.scheduler().isMember() || client == null) {
            return false;
        }
        InboxPlace place = client.inbox();
        return place != null && place.term() != place.id() && replicas.hasNoReplica(client);
    }

    /** All sessions are installed and the routes have changed: drops the replicas that the state does not assign to this node. */
    public void finish(BrokerState state, NodeRef own) {
        replicas.ended().onStateInstalled();
        replicas.ended().resign(replicas.store().follow(state.clients(), own));
        mover.runDeferred();
        replicas.scheduler().start();
    }

    /** This node leaves the cluster without some clients. If no other node has taken them over, their records stay as replicas. */
    public void leaveBehind(List<ClientRecord> clients) {
        for (ClientRecord client : clients) {
            Session session = registry.get(client.clientId());
            if (session != null) {
                mover.resign(client.inbox(), session);
            }
        }
        mover.runDeferred();
    }

    /** The remaining sessions continue without replicas. */
    public void leave() {
        replicas.scheduler().stop();
        replicas.journal().setReplicated(false);
        replicas.recoveries().clear();
        registry.all()
                .forEach(session ->
                        session.loop().execute(() -> session.replication().continueStandalone()));
    }
}
