package org.rmqtt.core.cluster.failover;

import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.cluster.replication.PrimaryInboxes;
import org.rmqtt.core.cluster.replication.Replica;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;

/** Finds the inboxes of which this node is the primary through their sessions. */
record LocalPrimaries(SessionRegistry registry) implements PrimaryInboxes {
    /** The replica set of a session; null unless this node is its primary and has the content. Any thread. */
    static @Nullable ReplicaSet replicasOf(Session session) {
        return (ReplicaSet) session.followers();
    }

    /** Another node is the primary: ends the session here, and returns its content as a replica, or null if there is none. */
    static @Nullable Replica surrender(Session session, String why) {
        return session.replication().surrender(why)
                ? Objects.requireNonNull(replicasOf(session)).surrender()
                : null;
    }

    @Override
    public void fill(String clientId, long configuration, Set<Long> nodes, LongConsumer done) {
        Session session = registry.get(clientId);
        if (session == null) {
            done.accept(FAILED);
            return;
        }
        session.loop().execute(() -> {
            ReplicaSet inbox = replicasOf(session);
            if (inbox == null || inbox.hasEnded()) {
                done.accept(FAILED);
            } else {
                inbox.fill(configuration, nodes, done);
            }
        });
    }

    @Override
    public boolean isBackfilling(String clientId) {
        Session session = registry.get(clientId);
        ReplicaSet inbox = session == null ? null : replicasOf(session);
        return inbox != null && inbox.isBackfilling();
    }

    @Override
    public boolean needsSpace(String clientId) {
        Session session = registry.get(clientId);
        ReplicaSet inbox = session == null ? null : replicasOf(session);
        return inbox != null && inbox.needsSpace();
    }

    @Override
    public boolean isRecovering(String clientId) {
        Session session = registry.get(clientId);
        return session != null && session.residence().isRecovering();
    }
}
