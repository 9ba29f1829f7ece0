package org.rmqtt.tenants;

import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;

/** {@code rmqtt-tenants}. */
@Component(
        name = TenantPolicy.PID,
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = TenantsConfig.class)
public final class Tenants implements TenantResolver {
    private final SecurityServices services;

    /** Null until there have been valid settings. */
    private volatile TenantPolicy policy;

    /** Whether invalid settings are meant to assign tenants. */
    private volatile boolean namesSource;

    /** Reads the settings and registers the resolver. */
    @Activate
    public Tenants(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, "rmqtt-tenants", this);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        namesSource = TenantPolicy.namesSource(properties);
        services.configure(() -> {
            policy = TenantPolicy.of(properties);
            return Integer.MAX_VALUE;
        });
    }

    @Deactivate
    void deactivate() {
        services.close();
    }

    @Override
    public TenantDecision resolve(ClientInfo client, boolean isAuthenticated) {
        TenantPolicy current = policy;
        return current == null ? TenantDecision.UNAVAILABLE : current.resolve(client);
    }

    @Override
    public Optional<TenantQuota> quotaOf(Tenant tenant) {
        return Optional.ofNullable(policy).map(current -> current.quotaOf(tenant));
    }

    @Override
    public boolean assignsTenants() {
        TenantPolicy current = policy;
        return current == null ? namesSource : current.hasSource();
    }
}
