package org.rmqtt.core.session;

import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.tenant.TenantQuota;

/** What the sessions of one tenant use together on this node. It exists while the tenant has a session. Any thread. */
public final class TenantUsage {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long ALARM_NANOS = 60 * SECOND_NANOS;

    /** Written inside an update of the registry's map. */
    volatile int sessions;

    private volatile TenantQuota quota = TenantQuota.UNLIMITED;
    private final AtomicLong queuedBytes = new AtomicLong();
    private long dropped;
    private long droppedNanos;
    private boolean hasPublished;
    private long publishesUntil;

    /** Records the quota that a resolver has given one of the tenant's clients. */
    public void setQuota(TenantQuota current) {
        quota = current;
    }

    /** The quota that a resolver has last given one of the tenant's clients. */
    public TenantQuota quota() {
        return quota;
    }

    /** The size of the topics and payloads that are queued for the tenant's sessions, in memory or on disk. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    void addQueuedBytes(long bytes) {
        queuedBytes.addAndGet(bytes);
    }

    /** Counts a message that was dropped at {@code max_queued_bytes}; true if it is the first for a minute. */
    synchronized boolean dropped(long nowNanos) {
        dropped = recentlyDropped(nowNanos) + 1;
        droppedNanos = nowNanos;
        return dropped == 1;
    }

    /** How many messages were dropped at {@code max_queued_bytes} since the last minute in which none was. */
    public synchronized long recentlyDropped(long nowNanos) {
        return nowNanos - droppedNanos > ALARM_NANOS ? 0 : dropped;
    }

    /** Counts a PUBLISH; returns the time until which the tenant's publishes so far take at a rate. */
    public synchronized long published(int perSecond, long nowNanos) {
        long backlogNanos = hasPublished ? Math.max(0, publishesUntil - nowNanos) : 0;
        hasPublished = true;
        publishesUntil = nowNanos + backlogNanos + SECOND_NANOS / perSecond;
        return publishesUntil;
    }
}
