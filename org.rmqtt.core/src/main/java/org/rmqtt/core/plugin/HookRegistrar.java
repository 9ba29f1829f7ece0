package org.rmqtt.core.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.tenant.TenantResolver;

/** Takes the hooks of plug-ins from the service registry. */
@Component(
        // the name under which operators know the component
        name = "org.rmqtt.core.hook.HookRegistrar",
        service = {},
        immediate = true)
public final class HookRegistrar {
    private static final long STAND_IN_SECONDS = 10;

    private final Hooks hooks;
    private final Bundle framework;

    /** Registers into the hooks of the running broker. */
    @Activate
    public HookRegistrar(@Reference HooksHolder holder, BundleContext context) {
        framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        hooks = holder.hooks();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthenticator(ServiceReference<Authenticator> reference, Authenticator service) {
        hooks.authenticators().add(reference, service);
        hooks.accessChanged();
    }

    void updatedAuthenticator(ServiceReference<Authenticator> reference) {
        hooks.authenticators().changed();
        hooks.accessChanged();
    }

    void removeAuthenticator(ServiceReference<Authenticator> reference) {
        guard(hooks.authenticators(), reference, timedOut -> new StandIn(timedOut, null));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAuthorizer(ServiceReference<Authorizer> reference, Authorizer service) {
        hooks.authorizers().add(reference, service);
        hooks.accessChanged();
    }

    void updatedAuthorizer(ServiceReference<Authorizer> reference) {
        hooks.authorizers().changed();
        hooks.accessChanged();
    }

    void removeAuthorizer(ServiceReference<Authorizer> reference, Authorizer service) {
        guard(hooks.authorizers(), reference, timedOut -> new StandIn(timedOut, service));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addGatekeeper(ServiceReference<Gatekeeper> reference, Gatekeeper service) {
        hooks.gatekeepers().add(reference, service);
    }

    void removeGatekeeper(ServiceReference<Gatekeeper> reference) {
        guard(hooks.gatekeepers(), reference, timedOut -> new StandIn(timedOut, null));
    }

    /** Replaces a plug-in's security service by a stand-in, which stays until a successor arrives or an operator unloads the plug-in. */
    private <T> void guard(
            Ranked<T> services, ServiceReference<T> reference, Function<CompletableFuture<Boolean>, T> standIn) {
        if (!guards(reference) && !isPlugin(reference.getBundle())) {
            services.remove(reference);
            hooks.accessChanged();
            return;
        }
        CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        services.standIn(reference, dismissed -> {
            dismissed.thenRun(() -> timedOut.complete(false));
            return standIn.apply(timedOut);
        });
        atTimeout(() -> timedOut.complete(true));
    }

    /** Keeps a service in effect while its bundle is updated, if it asks for that. */
    private <T> void linger(Ranked<T> services, ServiceReference<T> reference, T service) {
        if (guards(reference)) {
            services.standIn(reference, dismissed -> service);
            atTimeout(() -> services.remove(reference));
        } else {
            services.remove(reference);
        }
    }

    private static boolean guards(ServiceReference<?> reference) {
        return Boolean.TRUE.equals(reference.getProperty(AccessControl.GUARDS));
    }

    /** A deployed jar counts without the header too, when it stops. The launcher installs the shipped bundles by reference. */
    private static boolean isPlugin(Bundle bundle) {
        return bundle == null
                || bundle.getHeaders("").get(PluginRegistry.HEADER) != null
                || bundle.getState() == Bundle.STOPPING && !bundle.getLocation().startsWith("reference:");
    }

    private void atTimeout(Runnable task) {
        if (framework.getState() != Bundle.STOPPING) {
            hooks.monitor().env().schedule(task, TimeUnit.SECONDS.toMillis(STAND_IN_SECONDS));
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addLinkGate(ServiceReference<LinkGate> reference, LinkGate service) {
        hooks.linkGates().add(reference, service);
    }

    void removeLinkGate(ServiceReference<LinkGate> reference) {
        hooks.linkGates().remove(reference);
        hooks.accessChanged();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addPublishInterceptor(ServiceReference<PublishInterceptor> reference, PublishInterceptor service) {
        hooks.publishInterceptors().add(reference, service);
    }

    void updatedPublishInterceptor(ServiceReference<PublishInterceptor> reference) {
        hooks.publishInterceptors().changed();
    }

    void removePublishInterceptor(ServiceReference<PublishInterceptor> reference) {
        hooks.publishInterceptors().remove(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addFilterInterceptor(ServiceReference<FilterInterceptor> reference, FilterInterceptor service) {
        hooks.filterInterceptors().add(reference, service);
    }

    void updatedFilterInterceptor(ServiceReference<FilterInterceptor> reference) {
        hooks.filterInterceptors().changed();
    }

    void removeFilterInterceptor(ServiceReference<FilterInterceptor> reference) {
        hooks.filterInterceptors().remove(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addEnhancedAuthenticator(ServiceReference<EnhancedAuthenticator> reference, EnhancedAuthenticator service) {
        if (reference.getProperty(EnhancedAuthenticator.METHOD) instanceof String method) {
            hooks.putEnhanced(method, reference.getBundle().getSymbolicName(), service);
        }
    }

    void removeEnhancedAuthenticator(ServiceReference<EnhancedAuthenticator> reference, EnhancedAuthenticator service) {
        if (reference.getProperty(EnhancedAuthenticator.METHOD) instanceof String method) {
            hooks.removeEnhanced(method, service);
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAddressing(ServiceReference<Addressing> reference, Addressing service) {
        hooks.addressings().add(reference, service);
        hooks.accessChanged();
    }

    void updatedAddressing(ServiceReference<Addressing> reference) {
        hooks.addressings().changed();
        hooks.accessChanged();
    }

    void removeAddressing(ServiceReference<Addressing> reference) {
        hooks.addressings().remove(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAutoSubscriber(ServiceReference<AutoSubscriber> reference, AutoSubscriber service) {
        hooks.autoSubscribers().add(reference, service);
    }

    void removeAutoSubscriber(ServiceReference<AutoSubscriber> reference) {
        hooks.autoSubscribers().remove(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference, DeliveryInterceptor service) {
        hooks.deliveryInterceptors().add(reference, service);
    }

    void updatedDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference) {
        hooks.deliveryInterceptors().changed();
    }

    void removeDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference, DeliveryInterceptor service) {
        linger(hooks.deliveryInterceptors(), reference, service);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addClientLimiter(ServiceReference<ClientLimiter> reference, ClientLimiter service) {
        hooks.limiters().add(reference, service);
    }

    void updatedClientLimiter(ServiceReference<ClientLimiter> reference) {
        hooks.limiters().changed();
    }

    void removeClientLimiter(ServiceReference<ClientLimiter> reference, ClientLimiter service) {
        linger(hooks.limiters(), reference, service);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSharedSubscriptionStrategy(
            ServiceReference<SharedSubscriptionStrategy> reference, SharedSubscriptionStrategy service) {
        hooks.sharedStrategies().add(reference, service);
    }

    void updatedSharedSubscriptionStrategy(ServiceReference<SharedSubscriptionStrategy> reference) {
        hooks.sharedStrategies().changed();
    }

    void removeSharedSubscriptionStrategy(ServiceReference<SharedSubscriptionStrategy> reference) {
        hooks.sharedStrategies().remove(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addTenantResolver(ServiceReference<TenantResolver> reference, TenantResolver service) {
        hooks.tenantResolvers().add(reference, service);
        hooks.accessChanged();
    }

    void updatedTenantResolver(ServiceReference<TenantResolver> reference) {
        hooks.tenantResolvers().changed();
        hooks.accessChanged();
    }

    /** The stand-in has no timeout: without it, the clients of all tenants would meet in the topics outside the tenants. */
    void removeTenantResolver(ServiceReference<TenantResolver> reference, TenantResolver service) {
        if (hooks.monitor().call(TenantResolver.class, service, TenantResolver::assignsTenants, true)) {
            hooks.tenantResolvers().standIn(reference, over -> new TenantStandIn(service));
        } else {
            hooks.tenantResolvers().remove(reference);
        }
    }
}
