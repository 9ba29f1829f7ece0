package org.rmqtt.core.cluster.flow;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.rmqtt.core.env.Environment;

/**
 * Tells an operation that is queued on a slow link from one that is lost. While operations that began before it make progress, it may be
 * waiting behind them. The progress of later ones is no excuse, as in TCP's RACK. Thread-safe.
 */
public final class ProgressClock {
    private static final int MAX_SAMPLES = 1024;

    private final Environment env;
    /** The time of the last progress, by the time at which the operation began. Both ascend. */
    private final NavigableMap<Long, Long> samples = new TreeMap<>((a, b) -> Long.signum(a - b));

    /** For the operations that share one link. */
    public ProgressClock(Environment env) {
        this.env = env;
    }

    /** An operation that began at this time has just made progress. */
    public synchronized void onProgress(long startNanos) {
        samples.tailMap(startNanos, true).clear();
        samples.put(startNanos, env.nanoTime());
        if (samples.size() > MAX_SAMPLES) {
            samples.pollFirstEntry();
        }
    }

    /** How long an operation has been stalled that has itself made no progress since this time. */
    public synchronized long stalledNanos(long sinceNanos) {
        Map.Entry<Long, Long> earlier = samples.floorEntry(sinceNanos);
        long now = env.nanoTime();
        return Math.min(now - sinceNanos, earlier == null ? Long.MAX_VALUE : now - earlier.getValue());
    }
}
