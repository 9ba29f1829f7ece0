package org.rmqtt.core.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.TimedStore;

/**
 * Judges the disk of one store. It has failed when its slow time within a window adds up to the timeout. It has recovered when it has been
 * fast for the timeout without a break. Counting samples ignores a pause of the whole process. One thread samples; any thread may read.
 */
final class DiskWatch {
    static final long SAMPLE_MILLIS = 500;

    private static final int WINDOW_TIMEOUTS = 3;

    /** The times of the slow samples within the window, oldest first. */
    private final Deque<Long> slowSamples = new ArrayDeque<>();

    private long sampledMillis;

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
        boolean hasFailed = judge(isSlow, limits.timeoutMillis());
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

    /** Adds a sample to the window, and returns whether the disk has failed. */
    private boolean judge(boolean isSlow, long timeoutMillis) {
        sampledMillis += SAMPLE_MILLIS;
        while (!slowSamples.isEmpty() && sampledMillis - slowSamples.getFirst() >= WINDOW_TIMEOUTS * timeoutMillis) {
            slowSamples.removeFirst();
        }
        if (isSlow) {
            slowSamples.addLast(sampledMillis);
        }
        if (failure == null) {
            return isSlow && slowSamples.size() * SAMPLE_MILLIS >= timeoutMillis;
        }
        if (!slowSamples.isEmpty() && sampledMillis - slowSamples.getLast() >= timeoutMillis) {
            slowSamples.clear();
        }
        return !slowSamples.isEmpty();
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
