package org.rmqtt.api.cluster;

import java.time.Duration;

/**
 * How the core is to work in a cluster with a {@link CommandLog}. The plug-in that has the log registers this as a service before
 * its network and its log, and another one for each change. The last one holds, also when it has gone: a node leaves on the terms
 * on which it was a member.
 *
 * @param downTimeout after how much silence a node is declared down
 * @param closesOnIsolation whether clients are disconnected while there is no quorum
 * @param subscribeWaitsForAll whether SUBACK waits until every node has applied the subscription
 * @param subscribeLimit how long it waits for that
 * @param handoverLimit how long a CONNECT waits for the session of another node
 * @param batchSize items in a frame
 * @param framesUnderWay how many frames of a lane may be without acknowledgement
 * @param replicas how many nodes store each persistent session
 * @param minReplicas how many of them must have synced a message before it is acknowledged
 * @param drainsOnStop whether clients are sent to other nodes when the plug-in is stopped
 * @param stopGrace how long a node stays a member after the bundle of its listed plug-in has been stopped
 * @param bulkRate the bytes per second that a node sends at most in bulk transfers
 * @param backfillRate the bytes per second of backlogs that a node moves while no client waits for them
 */
public record ClusterTerms(
        Duration downTimeout,
        boolean closesOnIsolation,
        boolean subscribeWaitsForAll,
        Duration subscribeLimit,
        Duration handoverLimit,
        int batchSize,
        int framesUnderWay,
        int replicas,
        int minReplicas,
        boolean drainsOnStop,
        Duration stopGrace,
        long bulkRate,
        long backfillRate) {
    /** The {@code Readiness} service of that plug-in has this property: the core asks it why there is no log. */
    public static final String READINESS = "rmqtt.cluster.log";

    /** The default of {@code bulk_transfer_rate}. */
    public static final long DEFAULT_BULK_RATE = 1L << 30;

    /** The default of {@code backfill_rate}. */
    public static final long DEFAULT_BACKFILL_RATE = 32L << 20;

    /** With two replicas, both of which are needed; clients stay when the plug-in is stopped. */
    public ClusterTerms(
            Duration downTimeout,
            boolean closesOnIsolation,
            boolean subscribeWaitsForAll,
            Duration subscribeLimit,
            Duration handoverLimit,
            int batchSize,
            int framesUnderWay) {
        this(
                downTimeout,
                closesOnIsolation,
                subscribeWaitsForAll,
                subscribeLimit,
                handoverLimit,
                batchSize,
                framesUnderWay,
                2,
                2,
                false);
    }

    /** Without a grace period. */
    public ClusterTerms(
            Duration downTimeout,
            boolean closesOnIsolation,
            boolean subscribeWaitsForAll,
            Duration subscribeLimit,
            Duration handoverLimit,
            int batchSize,
            int framesUnderWay,
            int replicas,
            int minReplicas,
            boolean drainsOnStop) {
        this(
                downTimeout,
                closesOnIsolation,
                subscribeWaitsForAll,
                subscribeLimit,
                handoverLimit,
                batchSize,
                framesUnderWay,
                replicas,
                minReplicas,
                drainsOnStop,
                Duration.ZERO);
    }

    /** With the default rates. */
    public ClusterTerms(
            Duration downTimeout,
            boolean closesOnIsolation,
            boolean subscribeWaitsForAll,
            Duration subscribeLimit,
            Duration handoverLimit,
            int batchSize,
            int framesUnderWay,
            int replicas,
            int minReplicas,
            boolean drainsOnStop,
            Duration stopGrace) {
        this(
                downTimeout,
                closesOnIsolation,
                subscribeWaitsForAll,
                subscribeLimit,
                handoverLimit,
                batchSize,
                framesUnderWay,
                replicas,
                minReplicas,
                drainsOnStop,
                stopGrace,
                DEFAULT_BULK_RATE,
                DEFAULT_BACKFILL_RATE);
    }
}
