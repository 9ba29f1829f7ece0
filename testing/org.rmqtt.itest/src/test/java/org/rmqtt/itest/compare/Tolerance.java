package org.rmqtt.itest.compare;

import java.time.Duration;

/** Whether a comparison excuses what a pause of the machine can cause. */
enum Tolerance {
    STRICT,

    /** For the gate, which shares its CPUs with other tests. */
    MACHINE_PAUSES;

    /** A PUBLISH waits for an earlier SUBSCRIBE for three ticks of a second, and live messages wait longer for retained ones. */
    private static final Duration ORDER_GUARANTEE = Duration.ofSeconds(2);

    /** Lines for {@code rmqtt.toml}, with which a short Keep Alive survives a pause. */
    String toml() {
        return this == STRICT ? "" : "listener.defaults.keepalive_backoff = 10.0\n";
    }

    /** Whether the reply is so late that the broker may have timed out a wait that preserves order. */
    boolean excusesOrder(long sentNanos) {
        return this == MACHINE_PAUSES && System.nanoTime() - sentNanos >= ORDER_GUARANTEE.toNanos();
    }
}
