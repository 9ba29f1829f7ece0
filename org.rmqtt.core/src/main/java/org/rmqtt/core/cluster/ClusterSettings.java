package org.rmqtt.core.cluster;

import java.time.Duration;
import org.rmqtt.core.cluster.peer.PeerSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;

/**
 * How this node works as part of a cluster.
 *
 * @param nodeDownTimeout after how much silence a node is declared down
 * @param closeOnIsolation whether clients are disconnected while there is no quorum
 * @param subscribeAckAll whether SUBACK waits until every node has applied the subscription
 * @param subscribeAckLimit how long it waits for that
 * @param handoverLimit how long a CONNECT waits for the session of another node
 * @param peers how lanes work
 * @param replicas how many nodes store each inbox
 * @param drainsOnStop whether clients are sent to other nodes when the plug-in is stopped
 */
public record ClusterSettings(
        Duration nodeDownTimeout,
        boolean closeOnIsolation,
        boolean subscribeAckAll,
        Duration subscribeAckLimit,
        Duration handoverLimit,
        PeerSettings peers,
        ReplicaPolicy replicas,
        boolean drainsOnStop) {
    /** The defaults of the plug-in's file. */
    public static final ClusterSettings DEFAULT = new ClusterSettings(
            Duration.ofSeconds(5),
            false,
            true,
            Duration.ofSeconds(6),
            Duration.ofSeconds(10),
            PeerSettings.DEFAULT,
            ReplicaPolicy.DEFAULT,
            true);

    private static final int BEATS_PER_TIMEOUT = 5;

    /** The timeout may be lowered while nodes run, at another node first, so the next heartbeat must never be far off. */
    private static final long MAX_HEARTBEAT_MILLIS = 1000;

    /** The interval between heartbeats. */
    long heartbeatMillis() {
        return Math.min(nodeDownTimeout.toMillis() / BEATS_PER_TIMEOUT, MAX_HEARTBEAT_MILLIS);
    }
}
