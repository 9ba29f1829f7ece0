package org.rmqtt.api.cluster;

import java.time.Duration;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Makes this node one of a cluster without a shared log; the core offers it. What waits for other nodes is the core's, and outlives
 * the plug-in. Thread-safe; calls may block shortly.
 */
@ProviderType
public interface Broadcast {
    /** RMQTT's name of the plug-in. */
    String PLUGIN = "rmqtt-cluster-broadcast";

    /** What the view of the cluster has as the state of its log. */
    String STATE = "broadcast";

    /** A {@link PeerNetwork} service with this property belongs to such a cluster, and not to a {@link CommandLog}. */
    String NETWORK = "rmqtt.broadcast";

    /**
     * How it works.
     *
     * @param downTimeout after how much silence a node counts as away
     * @param refusesAbsent whether a client is refused whose session is on a node that is away; else it begins a new one
     * @param batchSize messages in a frame
     * @param maxMessages how many may wait for one node
     * @param maxBytes the same in bytes
     * @param maxAge older ones are dropped
     * @param bulkRate the bytes per second of this node's bulk transfers
     */
    record Terms(
            String clusterId,
            Duration downTimeout,
            boolean refusesAbsent,
            int batchSize,
            int maxMessages,
            long maxBytes,
            Duration maxAge,
            long bulkRate) {
        /** With the default rate. */
        public Terms(
                String clusterId,
                Duration downTimeout,
                boolean refusesAbsent,
                int batchSize,
                int maxMessages,
                long maxBytes,
                Duration maxAge) {
            this(
                    clusterId,
                    downTimeout,
                    refusesAbsent,
                    batchSize,
                    maxMessages,
                    maxBytes,
                    maxAge,
                    ClusterTerms.DEFAULT_BULK_RATE);
        }
    }

    /**
     * Begins, or goes on with other terms and the peers that the network has now.
     *
     * @throws IllegalStateException while this node is a member of a cluster with a log
     */
    void join(PeerNetwork network, Terms terms);

    /** Ends; messages for other nodes go on being queued. */
    void leave();
}
