package org.rmqtt.core.plugin;

import java.lang.reflect.Proxy;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;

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

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
    }
}
