package org.rmqtt.cluster.raft.server;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long this node's commands linger before they are sent. A log entry costs as much CPU time as about a hundred commands in
 * it, so under load a batch waits while commands keep arriving. With few commands pending, nothing waits.
 *
 * <p>Both limits follow the measured commit latency, so a fast cluster lingers only briefly. Confined to the submitting thread, except
 * for {@link #committed}.
 */
final class BatchPace {

    /** With fewer commands queued or in flight, a batch is sent immediately. */
    static final int MIN_PENDING = 16;

    /** A command lingers for at most this many commit latencies. */
    static final int LINGER_FACTOR = 4;

    /** A batch is sent when nothing has arrived for one commit latency, or for this time. */
    static final long MAX_QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final int SMOOTHING = 4;

    private volatile long commitNanos;
    private boolean isLingering;
    private int lastQueued;
    private long lastActivityNanos;

    /** Records the latency of a committed batch; any thread. A race may lose a sample. */
    void committed(long nanos) {
        long average = commitNanos;
        commitNanos = average + (nanos - average) / SMOOTHING;
    }

    /** The smoothed commit latency. */
    long commitNanos() {
        return commitNanos;
    }

    /**
     * Returns the time after which to ask again, or 0 to send the queued commands now.
     *
     * @param inFlight commands that were sent and have no outcome; their clients are likely to cause more
     * @param ageNanos how long the oldest command has been queued
     */
    long delay(int queued, int inFlight, long ageNanos, long maxLingerNanos, long nowNanos) {
        if (!isLingering || queued != lastQueued || inFlight > 0) {
            lastActivityNanos = nowNanos;
        }
        lastQueued = queued;
        isLingering |= queued + inFlight >= MIN_PENDING;
        long commit = commitNanos;
        long untilDeadline = Math.min(maxLingerNanos, LINGER_FACTOR * commit) - ageNanos;
        long untilQuiet = Math.min(MAX_QUIET_NANOS, commit) - (nowNanos - lastActivityNanos);
        return isLingering ? Math.max(0, Math.min(untilDeadline, untilQuiet)) : 0;
    }

    /** A batch was sent. The successor of a large one lingers even if it starts with a single command. */
    void sent(int commands) {
        isLingering = commands >= MIN_PENDING;
        lastQueued = 0;
    }
}
