package org.rmqtt.queue;

import java.time.Duration;

/** The clock of a queue. It counts timer events, so that a pause of this node makes no other node time out. */
final class Ticks {
    static final long MILLIS = 100;
    static final long PER_SECOND = 1000 / MILLIS;

    private long now;

    long now() {
        return now;
    }

    void advance() {
        now++;
    }

    /** The first tick at which a duration has certainly passed. */
    long after(Duration duration) {
        return now + of(duration);
    }

    /** After so many ticks, a duration has certainly passed. */
    static long of(Duration duration) {
        return duration.isZero() ? 0 : (duration.toMillis() + MILLIS - 1) / MILLIS + 1;
    }
}
