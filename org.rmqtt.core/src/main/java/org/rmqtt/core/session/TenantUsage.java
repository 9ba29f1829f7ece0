package org.rmqtt.core.session;

import org.rmqtt.api.tenant.TenantQuota;

/** What the sessions of one tenant use together on this node. It exists while the tenant has a session. Any thread. */
public final class TenantUsage {
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Written inside an update of the registry's map. */
    volatile int sessions;

    private volatile TenantQuota quota = TenantQuota.UNLIMITED;
    private boolean hasPublished;
    private long publishesUntil;

    /** Records the quota that a resolver has given one of the tenant's clients. */
    public void setQuota(TenantQuota current) {
        quota = current;
    }

    TenantQuota quota() {
        return quota;
    }

    /** Counts a PUBLISH; returns the time until which the tenant's publishes so far take at a rate. */
    public synchronized long published(int perSecond, long nowNanos) {
        long backlogNanos = hasPublished ? Math.max(0, publishesUntil - nowNanos) : 0;
        hasPublished = true;
        publishesUntil = nowNanos + backlogNanos + SECOND_NANOS / perSecond;
        return publishesUntil;
    }
}
