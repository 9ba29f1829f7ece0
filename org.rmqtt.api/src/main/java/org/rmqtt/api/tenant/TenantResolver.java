package org.rmqtt.api.tenant;

import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.security.ClientInfo;

/**
 * Assigns a client to a tenant, after authentication. The first decision other than {@link TenantDecision#NONE} counts.
 * Connected clients are resolved again when a resolver is added or its service properties change, and are disconnected if their
 * tenant is another one then.
 *
 * <p>When a resolver is unregistered, connected clients stay in their tenants, and the broker refuses every CONNECT with Server
 * unavailable until the same bundle registers a resolver again or the node restarts.
 *
 * <p>Called on the connection's loop: it must be quick and must not block. If it throws, a CONNECT is refused.
 */
@ConsumerType
public interface TenantResolver {
    /**
     * Decides about one client.
     *
     * @param client the client with the client id of its CONNECT
     * @param isAuthenticated false if no authenticator has accepted the client, and only {@code allow_anonymous} admits it: its
     *     user name is then unverified, unless it is that of its certificate
     */
    TenantDecision resolve(ClientInfo client, boolean isAuthenticated);

    /**
     * The quota of a tenant, for messages that reach it without a connected client. If it is empty, the broker uses the quota of the
     * tenant's sessions on this node, while there are any.
     */
    default Optional<TenantQuota> quotaOf(Tenant tenant) {
        return Optional.empty();
    }

    /** False if it is not configured to assign any tenant: clients are then not refused after it is unregistered. */
    default boolean assignsTenants() {
        return true;
    }
}
