package org.rmqtt.api.tenant;

/**
 * What all clients of a tenant may use together; 0 for no limit.
 *
 * @param maxSessions connected and offline sessions on one node; a CONNECT for a further one is refused with Quota exceeded
 * @param maxRetainedMessages in the whole cluster; a message for a further topic is delivered, but not retained
 * @param maxPublishesPerSecond on one node; publishers are not read while the tenant exceeds it
 */
public record TenantQuota(int maxSessions, int maxRetainedMessages, int maxPublishesPerSecond) {
    /** No limits. */
    public static final TenantQuota UNLIMITED = new TenantQuota(0, 0, 0);

    /** No limit may be negative. */
    public TenantQuota {
        if (maxSessions < 0 || maxRetainedMessages < 0 || maxPublishesPerSecond < 0) {
            throw new IllegalArgumentException("a tenant's quota must not be negative");
        }
    }
}
