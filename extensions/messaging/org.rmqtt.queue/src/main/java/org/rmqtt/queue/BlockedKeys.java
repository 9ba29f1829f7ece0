package org.rmqtt.queue;

import org.rmqtt.api.retry.FailurePolicy;

/**
 * Applies {@code blocked_timeout}. If the first message of every key fails, an ordered queue may try no other one, and so cannot tell bad messages
 * from an outage. It gives up one message after the timeout, which doubles until a message succeeds.
 */
final class BlockedKeys {
    private final QueueDefinition definition;
    private final Jobs jobs;
    private final Ticks ticks;
    private long timeoutTicks;
    private long sinceTick;

    BlockedKeys(QueueDefinition definition, Jobs jobs, Ticks ticks) {
        this.definition = definition;
        this.jobs = jobs;
        this.ticks = ticks;
        reset();
    }

    /** A message has succeeded. */
    void reset() {
        timeoutTicks = Ticks.of(definition.blockedTimeout());
        sinceTick = ticks.now();
    }

    /** Whether a job that has just failed is to be given up. Many keys that all fail are evidence of an outage. */
    boolean givesUp(Job job) {
        if (job.attempts.failures() < definition.maxDeliveries()
                || !jobs.blocksOthers(job)
                || jobs.keys() > FailurePolicy.RETRY_BUDGET
                || ticks.now() - Math.max(sinceTick, job.firstFailureTick) < timeoutTicks) {
            return false;
        }
        sinceTick = ticks.now();
        timeoutTicks *= 2;
        return true;
    }
}
