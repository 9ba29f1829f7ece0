package org.rmqtt.core.cluster.replication;

import java.util.function.LongConsumer;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.wire.CopiesProto;

/** What one loop needs of the other nodes for its copies. Called on that loop. */
public interface ReplicaLink {
    /** This node; it may not have its place in the cluster yet. */
    long own();

    /** The index at which the primary of a client's inbox began, whoever that is; -1 if there is no inbox. */
    long term(String clientId);

    /** The incarnation of another node; 0 if it is not up. */
    long life(long node);

    /** With fewer replicas nothing is committed. */
    int minReplicas();

    /** Whether another node is up and answers. */
    boolean hears(long node);

    /**
     * Sends changes to a node that is up.
     *
     * @param index an index that the node must have applied before
     * @param taken gets the index that the node had applied when everything was on its disk, once this node has applied that too;
     *     not called if the node goes before
     */
    void send(long node, CopiesProto copies, long index, LongConsumer taken);

    /** The window for bulk transfers to a node. */
    BulkWindow bulkWindow(long node);

    /** Runs an action when the changes so far have arrived at a node, which may be long before they are on its disk. */
    void whenArrived(long node, Runnable action);
}
