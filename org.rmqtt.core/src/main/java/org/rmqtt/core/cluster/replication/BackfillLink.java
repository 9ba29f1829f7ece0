package org.rmqtt.core.cluster.replication;

import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;

/** What the backfills of one loop need from the rest of the cluster. Called on that loop. */
public interface BackfillLink {
    /** Sends a request, which the node handles once it has applied the place. */
    void request(long node, String clientId, InboxPlace place, BackfillProto request, Runnable arrived);

    /** A node has replied to a request of this time. */
    void onReply(long node, long requestNanos);

    /** How long a node has made no progress with the requests that it had at this time. */
    long stalledNanos(long node, long sinceNanos);

    /** No replica of an inbox lacks an entry any more. */
    void finished(String clientId);

    /** Acknowledged messages of a session are on no node any more. */
    void lost(String clientId, int messages);
}
