package org.rmqtt.link;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Warns for a while after a link has stopped a message that came back. Confined to the bridge's thread. */
final class LoopAlarm {

    private static final long DURATION_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LongSupplier looped;
    private long seen;
    private long endNanos = System.nanoTime();

    LoopAlarm(LongSupplier looped) {
        this.looped = looped;
        this.seen = looped.getAsLong();
    }

    /** Empty if there is none. */
    String warning() {
        long count = looped.getAsLong();
        long now = System.nanoTime();
        if (count > seen) {
            seen = count;
            endNanos = now + DURATION_NANOS;
        }
        return now - endNanos < 0
                ? "has stopped a loop: a bridge or a republish rule returns its messages; remove it or separate the topics"
                : "";
    }
}
