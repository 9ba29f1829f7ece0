package org.rmqtt.core.cluster.replication;

import org.rmqtt.core.inbox.RecordSet;

/** A replica that this node holds for the primary of an inbox. Guarded by the {@link ReplicaStore}. */
public final class Replica {
    final long id;
    final RecordSet records;

    /** Null for a replica of an earlier process, until its primary sends a change. */
    String clientId;

    long term;
    /** The inbox's configuration when its primary began to send it. A later one that excludes this node makes it obsolete. */
    long configuration = Long.MAX_VALUE;
    /** Changes whenever a {@link ReplicaSnapshot} becomes invalid. */
    int version;

    Replica(String clientId, long id, long term, RecordSet records) {
        this.clientId = clientId;
        this.id = id;
        this.term = term;
        this.records = records;
    }
}
