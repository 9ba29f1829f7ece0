package org.rmqtt.core.cluster;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.TimedStore;

/**
 * Judges the disk of one store. It has failed when it has been slow for the timeout, and has recovered when it has been fast for as long.
 * Counting samples ignores a pause of the whole process. One thread samples; any thread may read.
 */
final class DiskWatch {
    static final long SAMPLE_MILLIS = 500;

    /** For how long the samples have contradicted {@link #failure}. */
    private long contraryMillis;

    private volatile long latencyMillis;
    private volatile long slowMillis;
    private volatile @Nullable Failure failure;

    /** A failed disk. It is stalled if one operation has taken the whole timeout. */
    record Failure(String location, long latencyMillis, boolean isStalled) {
        String text() {
            return "the disk of " + location + (isStalled ? " is stalled" : " is slow") + ": an operation has taken "
                    + latencyMillis + " ms";
        }
    }

    /** A timeout of 0 turns the watch off. */
    record Limits(long slowMillis, long timeoutMillis) {}

    /** Takes a sample. An idle disk is probed only while it is suspect, or {@code isCompared} with another node's. */
    void sample(@Nullable TimedStore store, Limits limits, boolean isCompared) {
        latencyMillis = store == null ? 0 : store.latencyMillis();
        boolean isSlow = limits.timeoutMillis() > 0 && latencyMillis > limits.slowMillis();
        boolean hasFailed = failure != null;
        contraryMillis = isSlow == hasFailed ? 0 : contraryMillis + SAMPLE_MILLIS;
        if (contraryMillis >= limits.timeoutMillis()) {
            contraryMillis = 0;
            hasFailed = isSlow;
        }
        if (isSlow || !hasFailed) {
            slowMillis = isSlow ? latencyMillis : 0;
            failure = hasFailed && store != null
                    ? new Failure(store.location(), latencyMillis, latencyMillis >= limits.timeoutMillis())
                    : null;
        }
        if (store != null && (slowMillis > 0 || isCompared)) {
            store.probe();
        }
    }

    long latencyMillis() {
        return latencyMillis;
    }

    /** The last slow sample while the disk is slow or has failed; otherwise 0. */
    long slowMillis() {
        return slowMillis;
    }

    @Nullable
    Failure failure() {
        return failure;
    }
}
