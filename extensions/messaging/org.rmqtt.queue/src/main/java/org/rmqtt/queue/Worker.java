package org.rmqtt.queue;

import org.rmqtt.api.retry.FailurePolicy;

/** A consumer on any node, as the dispatcher knows it. */
final class Worker {
    /** Beyond this, a consumer gets only an equal share of the leased bytes, so that a hung one cannot hold all the memory for leases. */
    private static final long MIN_BYTES = 4L << 20;

    /** Each time that so many more messages in a row are undeliverable, the consumer's pause grows by a tick. */
    private static final int UNDELIVERABLE_PER_TICK = 64;

    final Link link;
    final int id;

    /** The limit of {@link #active}. */
    final int window;

    /** The in-flight window of its connection, which limits {@link #occupied}. */
    private final int receiveMaximum;

    /** Whether it has subscribed with {@code $share}, so that MQTT 5.0 section 4.8.2 applies. */
    final boolean isShared;

    final FailurePolicy.Receiver health = new FailurePolicy.Receiver();

    /** Its deliveries that have not ended, including those that have timed out. */
    int occupied;

    /** Those that have not timed out. */
    int active;

    long activeBytes;

    /** The active ones that are retries. */
    int activeRetries;

    /** Whether the end of its connection has been applied to its oldest delivery. */
    boolean hasEndedOldest;

    /** From a timeout to its next PUBACK. */
    boolean isUnresponsive;

    boolean hasLeft;

    /** Whether its last message was a probe, and no retry. */
    boolean hadFresh;

    /** It cannot receive the jobs of {@link Jobs#restricted} up to here. */
    Jobs.Position cursor = Jobs.Position.START;

    private long undeliverable;
    private long pausedUntil;

    Worker(Link link, int id, int receiveMaximum, int maxInflight, boolean isShared) {
        this.link = link;
        this.id = id;
        this.receiveMaximum = receiveMaximum;
        this.window = Math.min(receiveMaximum, maxInflight);
        this.isShared = isShared;
    }

    /** An unresponsive one gets one message at a time, besides a retry, whose timeout may be long. */
    boolean hasRoom(long now, long shareBytes) {
        return !hasLeft
                && occupied < receiveMaximum
                && active < window
                && (!isUnresponsive || active == activeRetries)
                && activeBytes < Math.max(MIN_BYTES, shareBytes)
                && now >= pausedUntil
                && health.isReady(now);
    }

    /** Whether it gets single messages that test it. */
    boolean isProbed() {
        return isUnresponsive || health.isDown();
    }

    /** No client slows down such deliveries, so a series of them is paced here. */
    void couldNotReceive(long now) {
        pausedUntil = now + Math.min(Ticks.PER_SECOND, ++undeliverable / UNDELIVERABLE_PER_TICK);
    }

    /** It has sent a PUBACK. */
    void answered() {
        isUnresponsive = false;
        undeliverable = 0;
    }
}
