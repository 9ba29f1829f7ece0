package org.rmqtt.core.plugin;

import java.lang.reflect.Proxy;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.tenant.TenantResolver;

/** Hangs services into a broker that runs without a framework. */
public final class TestHooks {
    private TestHooks() {}

    /** The one authoriser. */
    @SuppressWarnings("unchecked")
    public static void add(Hooks hooks, Authorizer authorizer) {
        hooks.authorizers().add(answering(ServiceReference.class, answering(Bundle.class, "test")), authorizer);
        hooks.accessChanged();
    }

    /** The one interceptor. */
    @SuppressWarnings("unchecked")
    public static void intercept(Hooks hooks, PublishInterceptor interceptor) {
        hooks.publishInterceptors()
                .add(answering(ServiceReference.class, answering(Bundle.class, "test")), interceptor);
    }

    /** The enhanced authenticator of a method. */
    public static void add(Hooks hooks, String method, EnhancedAuthenticator authenticator) {
        hooks.putEnhanced(method, authenticator.getClass().getName(), authenticator);
    }

    /** As if the service properties of an authenticator had changed. */
    public static void changeAuthenticators(Hooks hooks) {
        hooks.authenticators().changed();
        hooks.accessChanged();
    }

    /** A bundle registers a tenant resolver, and stops. */
    @SuppressWarnings("unchecked")
    public static void registerAndUnregister(Hooks hooks, TenantResolver resolver) {
        Bundle bundle = answering(Bundle.class, "test");
        ServiceReference<TenantResolver> reference = (ServiceReference<TenantResolver>) Proxy.newProxyInstance(
                ServiceReference.class.getClassLoader(),
                new Class<?>[] {ServiceReference.class},
                (proxy, method, arguments) ->
                        method.getName().equals("equals") ? (Object) (proxy == arguments[0]) : bundle);
        HookRegistrar registrar = new HookRegistrar(() -> hooks, answering(BundleContext.class, bundle));
        registrar.addTenantResolver(reference, resolver);
        registrar.removeTenantResolver(reference, resolver);
    }

    /** Registers a link gate, and returns what unregisters it. */
    @SuppressWarnings("unchecked")
    public static Runnable register(Hooks hooks, LinkGate gate) {
        Bundle bundle = answering(Bundle.class, "test");
        ServiceReference<LinkGate> reference = (ServiceReference<LinkGate>) Proxy.newProxyInstance(
                ServiceReference.class.getClassLoader(),
                new Class<?>[] {ServiceReference.class},
                (proxy, method, arguments) ->
                        method.getName().equals("equals") ? (Object) (proxy == arguments[0]) : bundle);
        hooks.linkGates().add(reference, gate);
        return () -> hooks.linkGates().remove(reference);
    }

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
    }
}
