package org.rmqtt.auth.http;

import java.time.Duration;

/** Spares a service that does not answer, and its clients the wait. Confined to one thread. */
final class CircuitBreaker {
    private final int limit;
    private final long pauseNanos;
    private int failures;
    private long sinceNanos;

    /** Opens after so many failures in a row; never for 0. */
    CircuitBreaker(int limit, Duration pause) {
        this.limit = limit;
        this.pauseNanos = pause.toNanos();
    }

    /** Whether a request may be sent; while it is open, one after each pause. */
    boolean admits(long nowNanos) {
        if (limit == 0 || failures < limit) {
            return true;
        }
        if (nowNanos - sinceNanos < pauseNanos) {
            return false;
        }
        sinceNanos = nowNanos;
        return true;
    }

    void answered() {
        failures = 0;
    }

    void failed(long nowNanos) {
        if (failures < limit) {
            failures++;
            sinceNanos = nowNanos;
        }
    }
}
