package org.rmqtt.queue;

import java.time.Duration;

/** The clock of a queue. It counts timer events, so that a pause of this node makes no other node time out. */
final class Ticks {
    static final long MILLIS = 100;

    private long now;

    long now() {
        return now;
    }

    void advance() {
        now++;
    }

    /** The first tick at which a duration has certainly passed. */
    long after(Duration duration) {
        return duration.isZero() ? now : now + (duration.toMillis() + MILLIS - 1) / MILLIS + 1;
    }
}
