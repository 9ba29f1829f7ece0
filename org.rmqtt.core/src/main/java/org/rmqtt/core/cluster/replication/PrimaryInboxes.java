package org.rmqtt.core.cluster.replication;

import java.util.Set;
import java.util.function.LongConsumer;

/** The inboxes of which this node is the primary, as a {@link ReplicaPlacement} needs them. */
public interface PrimaryInboxes {
    /** The result of a fill that has failed. */
    long FAILED = -1;

    /**
     * Lets an inbox have other copies: {@link ReplicaSet#fill} on the loop of its session. A later
     * call for the same client takes the place of an earlier one.
     *
     * @param configuration the one that the nodes are to follow
     * @param nodes who is to keep the inbox, this node included
     * @param done called once, on any thread, as soon as a command may name the nodes: with the record number up to which they may
     *     lack entries, or 0 if they lack none. With {@link #FAILED} if the contents are not here, the inbox has another
     *     configuration, or another call has come
     */
    void fill(String clientId, long configuration, Set<Long> nodes, LongConsumer done);

    /** Whether a replica of an inbox may still lack entries; the placement is told when that changes. */
    boolean isBackfilling(String clientId);

    /** Whether the content of an inbox is still to come from a replica; the placement is told when that changes. */
    boolean isRecovering(String clientId);

    /** See {@link ReplicaSet#needsSpace}; the placement is told when that becomes true. */
    boolean needsSpace(String clientId);
}
