package org.rmqtt.core.cluster.peer;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;

/**
 * Lets the messages of many slow publishers share frames, because a frame and its acknowledgement cost more than a small message in it.
 * A frame that closely follows another one lingers. It is sent at once if it gets a message of a recent publisher, whose throughput may
 * depend on the round-trip time. Confined to the lane's loop.
 */
final class FrameLinger {
    /** A frame lingers until this time after the previous one. */
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A frame with this many items does not linger. */
    static final int MAX_ITEMS = 16;

    /** A publisher is recent until this many others have followed it. */
    static final int RECENT_PUBLISHERS = 4 * MAX_ITEMS;

    private final SessionLoop loop;
    private final Environment env;
    private final Runnable flush;

    /** A ring of the hash codes of client ids. A collision only ends a linger early. */
    private final int[] recent;

    private int next;
    private long deadlineNanos;
    private boolean isLingering;
    private boolean isTimerSet;

    FrameLinger(SessionLoop loop, Environment env, Runnable flush) {
        this.loop = loop;
        this.env = env;
        this.recent = new int[env.batchLimit(RECENT_PUBLISHERS)];
        this.flush = flush;
        this.deadlineNanos = env.nanoTime();
    }

    /** Whether the queued items must not be sent yet. */
    boolean isLingering() {
        return isLingering;
    }

    /**
     * An item has been queued.
     *
     * @param message null if the item is not a message
     * @param queued the number of queued items, this one included
     */
    void onQueued(@Nullable Message message, int queued, int batchSize) {
        if (queued > 1 && !isLingering) {
            return;
        }
        isLingering = message != null
                && queued < Math.min(MAX_ITEMS, batchSize)
                && addPublisher(Objects.hashCode(message.origin().clientId()))
                && (isTimerSet || setTimer());
    }

    /** A frame has been sent. */
    void onSent() {
        deadlineNanos = env.nanoTime() + INTERVAL_NANOS;
    }

    /** Returns false if the publisher is recent. */
    private boolean addPublisher(int hash) {
        for (int each : recent) {
            if (each == hash) {
                return false;
            }
        }
        recent[next] = hash;
        next = (next + 1) % recent.length;
        return true;
    }

    /** Returns false if the deadline has passed. */
    private boolean setTimer() {
        long delay = deadlineNanos - env.nanoTime();
        isTimerSet = delay > 0;
        if (isTimerSet) {
            loop.schedule(this::onDeadline, delay, TimeUnit.NANOSECONDS);
        }
        return isTimerSet;
    }

    private void onDeadline() {
        isTimerSet = false;
        isLingering = false;
        flush.run();
    }
}
