package org.rmqtt.core.cluster.failover;

import java.util.Set;
import java.util.function.LongConsumer;
import org.rmqtt.core.replication.PrimaryInboxes;
import org.rmqtt.core.replication.ReplicaSet;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;

/** Finds the inboxes of which this node is the primary through their sessions. */
record LocalPrimaries(SessionRegistry registry) implements PrimaryInboxes {
    @Override
    public void fill(String clientId, long configuration, Set<Long> nodes, LongConsumer done) {
        Session session = registry.get(clientId);
        if (session == null) {
            done.accept(FAILED);
            return;
        }
        session.loop().execute(() -> {
            ReplicaSet inbox = session.replicas();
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
        ReplicaSet inbox = session == null ? null : session.replicas();
        return inbox != null && inbox.isBackfilling();
    }

    @Override
    public boolean needsSpace(String clientId) {
        Session session = registry.get(clientId);
        ReplicaSet inbox = session == null ? null : session.replicas();
        return inbox != null && inbox.needsSpace();
    }

    @Override
    public boolean isRecovering(String clientId) {
        Session session = registry.get(clientId);
        return session != null && session.residence().isRecovering();
    }
}
