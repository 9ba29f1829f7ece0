package org.rmqtt.core.inbox;

import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.StorageIdentity;

/** The replicas that this node stores for the inboxes of other nodes, as the recovery of its journal sees them. Thread-safe. */
public interface StoredReplicas {
    /** Says whether the replicas can be trusted. */
    StorageIdentity identity();

    /** Adds a replica that an earlier process has persisted. */
    void restore(long inbox, RecordSet records);

    /** A journal has been attached: persists the replicas that are in memory. */
    void attach();

    /**
     * The journal is about to be detached. Blocks until as many replicas are in memory as fit; the others return with the journal.
     *
     * @param areNeeded false if this node is in no cluster, and so loads none
     */
    void leave(Journal journal, boolean areNeeded);
}
