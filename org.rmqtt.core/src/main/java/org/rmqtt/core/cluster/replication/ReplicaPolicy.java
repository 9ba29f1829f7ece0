package org.rmqtt.core.cluster.replication;

/**
 * How many nodes store each inbox.
 *
 * @param replicas how many there are while enough nodes are up
 * @param minReplicas with fewer, nothing is committed
 */
public record ReplicaPolicy(int replicas, int minReplicas) {
    /** The defaults of the plug-in's file. */
    public static final ReplicaPolicy DEFAULT = new ReplicaPolicy(2, 2);

    /** What a cluster with so many members can achieve. */
    public ReplicaPolicy forMembers(int members) {
        return new ReplicaPolicy(replicas, Math.min(minReplicas, members));
    }
}
