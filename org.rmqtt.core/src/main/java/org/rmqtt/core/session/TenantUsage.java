package org.rmqtt.core.session;

/** What the sessions of one tenant use together on this node. It exists while the tenant has a session. Any thread. */
public final class TenantUsage {
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Written inside an update of the registry's map. */
    volatile int sessions;

    private boolean hasPublished;
    private long publishesUntil;

    /** Counts a PUBLISH; returns the time until which the tenant's publishes so far take at a rate. */
    public synchronized long published(int perSecond, long nowNanos) {
        long backlogNanos = hasPublished ? Math.max(0, publishesUntil - nowNanos) : 0;
        hasPublished = true;
        publishesUntil = nowNanos + backlogNanos + SECOND_NANOS / perSecond;
        return publishesUntil;
    }
}
