package org.rmqtt.core.env;

import java.util.concurrent.TimeUnit;

/** The delays between retries. Each is twice the previous one, up to a maximum, with a jitter of 20 %. Not thread-safe. */
public final class Backoff {
    private final Environment env;
    private final int firstMillis;
    private final int maxMillis;
    private int millis;

    /** Begins with the first delay. */
    public Backoff(Environment env, int firstMillis, int maxMillis) {
        this.env = env;
        this.firstMillis = firstMillis;
        this.maxMillis = maxMillis;
        this.millis = firstMillis;
    }

    /** Returns the next delay. */
    public long nextNanos() {
        int jitter = millis / 5;
        int delay = millis - jitter + env.randomInt(2 * jitter + 1);
        millis = Math.min(maxMillis, 2 * millis);
        return TimeUnit.MILLISECONDS.toNanos(delay);
    }

    /** An attempt has succeeded. */
    public void reset() {
        millis = firstMillis;
    }
}
