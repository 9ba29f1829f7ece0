package org.rmqtt.core.plugin;

import java.lang.reflect.Proxy;
import java.util.Hashtable;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.test.support.format.Stub;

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

    /**
     * Registers an interceptor of the deployed plug-in {@code validator}, and returns what unregisters it.
     *
     * @param isUpdated whether its bundle is to be started again, and is not stopped by an operator
     */
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    public static <T> Runnable deploy(Hooks hooks, Class<T> type, T service, boolean isUpdated) {
        Bundle bundle = Stub.of(
                Bundle.class,
                Map.of(
                        "getSymbolicName",
                        "validator",
                        "getLocation",
                        "file:validator.jar",
                        "getState",
                        Bundle.STOPPING,
                        "getHeaders",
                        new Hashtable<String, String>(),
                        "adapt",
                        Stub.of(BundleStartLevel.class, Map.of("isPersistentlyStarted", isUpdated))));
        Object[] self = new Object[1];
        Stub.Answer isSelf = arguments -> arguments[0] == self[0];
        Stub.Answer property = arguments -> Constants.SERVICE_BUNDLEID.equals(arguments[0]) ? 7L : null;
        self[0] =
                Stub.of(ServiceReference.class, Map.of("getBundle", bundle, "getProperty", property, "equals", isSelf));
        // a framework that is stopping starts no timeout
        HookRegistrar registrar = new HookRegistrar(() -> hooks, answering(BundleContext.class, bundle));
        if (type == PublishInterceptor.class) {
            var reference = (ServiceReference<PublishInterceptor>) self[0];
            registrar.addPublishInterceptor(reference, (PublishInterceptor) service);
            return () -> registrar.removePublishInterceptor(reference);
        } else if (type == FilterInterceptor.class) {
            var reference = (ServiceReference<FilterInterceptor>) self[0];
            registrar.addFilterInterceptor(reference, (FilterInterceptor) service);
            return () -> registrar.removeFilterInterceptor(reference);
        }
        var reference = (ServiceReference<DeliveryInterceptor>) self[0];
        registrar.addDeliveryInterceptor(reference, (DeliveryInterceptor) service);
        return () -> registrar.removeDeliveryInterceptor(reference);
    }

    /** Ends the wait for a missing publish interceptor. */
    public static void timeOut(Hooks hooks) {
        HookReplacements.timeOut(
                "validator",
                PublishInterceptor.class,
                hooks.publishInterceptors().pending());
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
