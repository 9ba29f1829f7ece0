package org.rmqtt.core.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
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

    /** Holds the place of a plug-in's hook, unless an operator has stopped the plug-in. The runtime dismisses one that does not return. */
    private <T> void replace(Ranked<T> services, ServiceReference<T> reference) {
        Bundle bundle = reference.getBundle();
        // the services of the embedded broker have no bundle id, and nothing replaces them
        boolean isInFramework = bundle != null && reference.getProperty(Constants.SERVICE_BUNDLEID) != null;
        if (!isInFramework || !mayReturn(reference, bundle)) {
            services.remove(reference);
            return;
        }
        Replacement<T> replacement = new Replacement<>(isShipped(bundle));
        String name = bundle.getSymbolicName();
        services.awaitSuccessor(reference, replacement);
        atTimeout(() -> HookReplacements.timeOut(name, services.type(), replacement));
    }

    /** An update or a refresh leaves the bundle's start mark. A stop or an uninstallation clears it before the services go. */
    private static boolean mayReturn(ServiceReference<?> reference, Bundle bundle) {
        boolean isComponent = reference.getProperty(Ranked.COMPONENT_NAME) != null && !isShipped(bundle);
        return (guards(reference) || isPlugin(bundle) || isComponent)
                && (bundle.getState() != Bundle.STOPPING
                        || bundle.adapt(BundleStartLevel.class).isPersistentlyStarted());
    }

    /** The launcher installs the shipped bundles by reference. */
    private static boolean isShipped(Bundle bundle) {
        return bundle.getLocation().startsWith("reference:");
    }

    private static boolean guards(ServiceReference<?> reference) {
        return Boolean.TRUE.equals(reference.getProperty(AccessControl.GUARDS));
    }

    /** A deployed jar counts without the header too, when it stops. */
    private static boolean isPlugin(Bundle bundle) {
        return bundle == null
                || bundle.getHeaders("").get(PluginRegistry.HEADER) != null
                || bundle.getState() == Bundle.STOPPING && !isShipped(bundle);
    }

    private void atTimeout(Runnable task) {
        if (framework.getState() != Bundle.STOPPING) {
            hooks.monitor().env().schedule(task, HookReplacements.TIMEOUT_MILLIS);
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
        replace(hooks.publishInterceptors(), reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addFilterInterceptor(ServiceReference<FilterInterceptor> reference, FilterInterceptor service) {
        hooks.filterInterceptors().add(reference, service);
    }

    void updatedFilterInterceptor(ServiceReference<FilterInterceptor> reference) {
        hooks.filterInterceptors().changed();
    }

    void removeFilterInterceptor(ServiceReference<FilterInterceptor> reference) {
        replace(hooks.filterInterceptors(), reference);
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
        replace(hooks.addressings(), reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addAutoSubscriber(ServiceReference<AutoSubscriber> reference, AutoSubscriber service) {
        hooks.autoSubscribers().add(reference, service);
    }

    void removeAutoSubscriber(ServiceReference<AutoSubscriber> reference) {
        replace(hooks.autoSubscribers(), reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference, DeliveryInterceptor service) {
        hooks.deliveryInterceptors().add(reference, service);
    }

    void updatedDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference) {
        hooks.deliveryInterceptors().changed();
    }

    void removeDeliveryInterceptor(ServiceReference<DeliveryInterceptor> reference) {
        replace(hooks.deliveryInterceptors(), reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addClientLimiter(ServiceReference<ClientLimiter> reference, ClientLimiter service) {
        hooks.limiters().add(reference, service);
    }

    void updatedClientLimiter(ServiceReference<ClientLimiter> reference) {
        hooks.limiters().changed();
    }

    void removeClientLimiter(ServiceReference<ClientLimiter> reference) {
        replace(hooks.limiters(), reference);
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
