package org.rmqtt.core.cluster.peer;

import org.rmqtt.api.cluster.ClusterTerms;

/**
 * How lanes work.
 *
 * @param batchSize the most items of a frame
 * @param windowFrames the most frames that are not acknowledged
 * @param suspectNanos how long a node may acknowledge nothing before publishers stop waiting for it
 * @param bulkRate see {@link ClusterTerms}
 * @param backfillRate see {@link ClusterTerms}
 */
public record PeerSettings(int batchSize, int windowFrames, long suspectNanos, long bulkRate, long backfillRate) {
    /** The defaults of the plug-in's file. */
    public static final PeerSettings DEFAULT = new PeerSettings(128, 128, 5_000_000_000L);

    /** With the default rates. */
    public PeerSettings(int batchSize, int windowFrames, long suspectNanos) {
        this(batchSize, windowFrames, suspectNanos, ClusterTerms.DEFAULT_BULK_RATE, ClusterTerms.DEFAULT_BACKFILL_RATE);
    }
}
