package org.rmqtt.queue;

import org.rmqtt.api.retry.FailurePolicy.Verdict;

/**
 * Checks the failure policy's verdict against the consumers at which a message has failed. The policy weighs the successes of the whole queue, but a
 * success at one consumer does not show that another one works.
 *
 * <p>A <em>strike</em> is a failure at a consumer that has acknowledged something since the message's last strike.
 */
final class ConsumerEvidence {
    /** Consumers count as unreliable for this long after a message has succeeded that had failed before. */
    private static final long UNRELIABLE_TICKS = 60 * Ticks.PER_SECOND;

    /** So many times {@code max_deliveries} strikes suffice even if a broken consumer makes every failure look like an outage. */
    private static final long CONCLUSIVE_FACTOR = 3;

    /** Each strike of a message that then succeeds, as under a rate limit, raises the limits by this much. */
    private static final int MARGIN_FACTOR = 4;

    private static final int MAX_MARGIN = 64;

    private final int maxDeliveries;
    private final Ticks ticks;
    private long successes;
    private long unreliableUntil;
    private long margin;
    private long marginUntil;

    ConsumerEvidence(int maxDeliveries, Ticks ticks) {
        this.maxDeliveries = maxDeliveries;
        this.ticks = ticks;
    }

    void succeeded(Job job, Worker worker) {
        worker.lastSuccess = ++successes;
        if (job.attempts.failures() > 0 || job.hasEndedNewConnection) {
            unreliableUntil = ticks.now() + UNRELIABLE_TICKS;
        }
        if (job.strikes > 0) {
            long wanted = Math.min(MAX_MARGIN, (long) MARGIN_FACTOR * job.strikes);
            if (wanted >= margin()) {
                margin = wanted;
                marginUntil = unreliableUntil;
            }
        }
    }

    private long margin() {
        return ticks.now() < marginUntil ? margin : 0;
    }

    /** Notes a failure, and returns whether the job becomes a dead letter. */
    boolean failed(Job job, Worker worker, Verdict verdict) {
        if (worker.lastSuccess > job.successesAtStrike) {
            job.successesAtStrike = successes;
            job.strikes++;
        }
        boolean isBroken = !worker.hasAcknowledged() && (worker.hasFailed || job.strikes == 0);
        worker.hasFailed = true;
        if (verdict == Verdict.RETRY) {
            return job.strikes >= CONCLUSIVE_FACTOR * maxDeliveries + margin();
        }
        // a disconnect may be a planned exit, and so is weaker evidence
        long needed = (job.isSuspect() ? 2L : 1L) * maxDeliveries + margin();
        return maxDeliveries == 1 || job.strikes >= needed || (ticks.now() >= unreliableUntil && !isBroken);
    }
}
