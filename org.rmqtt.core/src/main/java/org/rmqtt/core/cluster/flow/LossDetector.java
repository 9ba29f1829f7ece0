package org.rmqtt.core.cluster.flow;

import java.util.concurrent.TimeUnit;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.core.env.Environment;

/**
 * Decides when the sender of an ordered stream retransmits. A timeout only sends a small probe, which arrives behind the unacknowledged
 * frames. They are retransmitted if the receiver then reports a gap. Not thread-safe.
 */
public final class LossDetector {
    private static final int FIRST_PROBE_MILLIS = 1000;
    private static final int MAX_PROBE_MILLIS = 8000;

    private final Backoff backoff;
    private long timeoutNanos;
    private boolean isProbing;

    /** For one stream. */
    public LossDetector(Environment env) {
        backoff = new Backoff(env, FIRST_PROBE_MILLIS, MAX_PROBE_MILLIS);
        onProgress();
    }

    /** The receiver has made progress. */
    public void onProgress() {
        backoff.reset();
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(FIRST_PROBE_MILLIS);
        isProbing = false;
    }

    /** Whether the caller must send a probe now, after this long without progress. */
    public boolean startsProbe(long stalledNanos) {
        if (stalledNanos <= timeoutNanos) {
            return false;
        }
        timeoutNanos = stalledNanos + backoff.nextNanos();
        isProbing = true;
        return true;
    }

    /**
     * Whether an acknowledgement calls for a retransmission. Call {@link #onProgress} first if it covers anything new.
     */
    public boolean isLoss(boolean hasGap) {
        return isProbing && hasGap;
    }

    /** The replies to earlier probes are outdated. */
    public void onRetransmit() {
        isProbing = false;
    }
}
