package org.rmqtt.core.client;

import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.throttle.ThrottleReason;

/**
 * How long a connection has to wait to stay within the rates of its listener. It may be ahead by what one second allows.
 * Confined to its loop.
 */
final class Throttle {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final ConnectionPolicy.Limits limits;

    // until when what has come so far takes at the rates
    private long publishesUntil;
    private long bytesUntil;
    private long tenantUntil;

    /** One read may bring many packets: they pay one by one, and so pass evenly. */
    private int unpaidBytes;

    Throttle(ConnectionPolicy.Limits limits, long nowNanos) {
        this.limits = limits;
        publishesUntil = nowNanos;
        bytesUntil = nowNanos;
        tenantUntil = nowNanos;
    }

    /** Bytes have been read; what is left of the read before is due. */
    void read(int bytes, long nowNanos) {
        pay(unpaidBytes, nowNanos);
        unpaidBytes = bytes;
    }

    /** A PUBLISH of about so many bytes has been taken. */
    void published(int bytes, long nowNanos) {
        pay(Math.min(bytes, unpaidBytes), nowNanos);
        publishesUntil = after(publishesUntil, 1, limits.publishesPerSecond(), nowNanos);
    }

    /** Until when the publishes of the whole tenant take at its rate, up to this connection's last one. */
    void setTenantUntil(long nanos) {
        tenantUntil = nanos;
    }

    private void pay(int bytes, long nowNanos) {
        unpaidBytes -= bytes;
        bytesUntil = after(bytesUntil, bytes, limits.bytesPerSecond(), nowNanos);
    }

    private static long after(long until, int amount, long rate, long nowNanos) {
        return rate == 0 ? until : nowNanos + Math.max(0, until - nowNanos) + amount * SECOND_NANOS / rate;
    }

    /** How long its socket must not be read; if negative, at least for how long it has been free to send. */
    long byteWaitNanos(long nowNanos) {
        return bytesUntil - nowNanos - SECOND_NANOS;
    }

    /** How long its next PUBLISH has to wait, if positive. */
    long publishWaitNanos(long nowNanos) {
        return Math.max(publishesUntil - nowNanos, tenantUntil - nowNanos) - SECOND_NANOS;
    }

    /** Which limit causes the longest wait. */
    ThrottleReason reason() {
        return tenantUntil - publishesUntil > 0 && tenantUntil - bytesUntil > 0
                ? ThrottleReason.TENANT_RATE_LIMIT
                : ThrottleReason.RATE_LIMIT;
    }
}
