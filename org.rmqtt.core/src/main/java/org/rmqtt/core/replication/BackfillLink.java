package org.rmqtt.core.replication;

import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;

/** What the backfills of one loop need from the rest of the cluster. Called on that loop. */
public interface BackfillLink {
    /** Whether the state's level allows replicas that lack a part of the backlog. */
    boolean isEnabled();

    /** Sends a request, which the node handles once it has applied the place. */
    void request(long node, String clientId, InboxPlace place, BackfillProto request);

    /** No replica of an inbox lacks an entry any more. */
    void finished(String clientId);

    /** Acknowledged messages of a session are on no node any more. */
    void lost(String clientId, int messages);
}
