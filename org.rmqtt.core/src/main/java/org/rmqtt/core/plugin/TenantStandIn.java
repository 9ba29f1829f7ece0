package org.rmqtt.core.plugin;

import java.util.Optional;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;

/** Takes the place of a tenant resolver that has stopped: every CONNECT is refused, and the last quotas stay in effect. */
record TenantStandIn(TenantResolver predecessor) implements TenantResolver {
    @Override
    public TenantDecision resolve(ClientInfo client, boolean isAuthenticated) {
        return TenantDecision.UNAVAILABLE;
    }

    @Override
    public Optional<TenantQuota> quotaOf(Tenant tenant) {
        return predecessor.quotaOf(tenant);
    }
}
