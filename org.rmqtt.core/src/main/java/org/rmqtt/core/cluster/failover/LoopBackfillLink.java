package org.rmqtt.core.cluster.failover;

import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.peer.PeerProgress;
import org.rmqtt.core.cluster.replication.BackfillLink;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;

/** Connects the backfills of one loop to the other nodes. */
record LoopBackfillLink(ReplicaManager replicas, SessionLoop loop, PeerProgress progress) implements BackfillLink {
    @Override
    public void request(long node, String clientId, InboxPlace place, BackfillProto request, Runnable arrived) {
        replicas.link().requestBackfill(loop, node, clientId, place, request, arrived);
    }

    @Override
    public void onReply(long node, long requestNanos) {
        progress.onResponse(node, requestNanos);
    }

    @Override
    public long stalledNanos(long node, long sinceNanos) {
        return progress.responseStalledNanos(node, sinceNanos);
    }

    @Override
    public void finished(String clientId) {
        replicas.placement().recheck(clientId);
    }

    @Override
    public void lost(String clientId, int messages) {
        replicas.losses().backlogLost(clientId, messages);
    }
}
