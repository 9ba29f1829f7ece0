package org.rmqtt.queue;

/**
 * Measures {@code blocked_timeout}, from the first failure after a success. It expires only at a failure, and only after {@code max_deliveries}
 * of them, so that a queue gives up nothing while its consumers are offline or busy.
 */
final class BlockedTimer {
    private final QueueDefinition definition;
    private final Ticks ticks;
    private long failures;
    private long expiresAt;

    BlockedTimer(QueueDefinition definition, Ticks ticks) {
        this.definition = definition;
        this.ticks = ticks;
    }

    void reset() {
        failures = 0;
    }

    /** Records a failure, and returns whether the timer has expired. */
    boolean failed() {
        if (failures++ == 0) {
            expiresAt = ticks.after(definition.blockedTimeout());
        }
        return failures >= definition.maxDeliveries() && ticks.now() >= expiresAt;
    }
}
