package org.rmqtt.core.cluster.failover;

import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.replication.BackfillLink;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;

/** Connects the backfills of one loop to the other nodes. */
record LoopBackfillLink(InboxMover mover, SessionLoop loop) implements BackfillLink {
    @Override
    public boolean isEnabled() {
        return mover.backfills();
    }

    @Override
    public void request(long node, String clientId, InboxPlace place, BackfillProto request) {
        mover.link().backfill(loop, node, clientId, place, request);
    }

    @Override
    public void finished(String clientId) {
        mover.backfilled(clientId);
    }

    @Override
    public void lost(String clientId, int messages) {
        mover.losses.backlogLost(clientId, messages);
    }
}
