package org.rmqtt.api.tenant;

/**
 * What all clients of a tenant may use together; 0 for no limit.
 *
 * @param maxSessions connected and offline sessions on one node; a CONNECT for a further one is refused with Quota exceeded
 * @param maxRetainedMessages in the whole cluster; a message for a further topic is refused with Quota exceeded, or else not retained
 * @param maxPublishesPerSecond on one node; publishers are not read while the tenant exceeds it
 * @param maxRetainedBytes in the whole cluster; a message that would exceed it is refused with Quota exceeded, or else not retained
 * @param maxQueuedBytes of the messages that are queued for the tenant's sessions on one node, in memory or on disk
 */
public record TenantQuota(
        int maxSessions,
        int maxRetainedMessages,
        int maxPublishesPerSecond,
        long maxRetainedBytes,
        long maxQueuedBytes) {
    /** No limits. */
    public static final TenantQuota UNLIMITED = new TenantQuota(0, 0, 0);

    /** No limit may be negative. */
    public TenantQuota {
        if (maxSessions < 0
                || maxRetainedMessages < 0
                || maxPublishesPerSecond < 0
                || maxRetainedBytes < 0
                || maxQueuedBytes < 0) {
            throw new IllegalArgumentException("a tenant's quota must not be negative");
        }
    }

    /** A quota without byte limits. */
    public TenantQuota(int maxSessions, int maxRetainedMessages, int maxPublishesPerSecond) {
        this(maxSessions, maxRetainedMessages, maxPublishesPerSecond, 0, 0);
    }
}
