package org.rmqtt.framework.test;

import java.util.Dictionary;
import java.util.Hashtable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;
import org.rmqtt.api.connection.ListenerInfo;

/** The framework around the tests. */
final class Framework {
    private static final long PATIENCE_SECONDS = 30;

    private Framework() {}

    static BundleContext context() {
        return FrameworkUtil.getBundle(Framework.class).getBundleContext();
    }

    static Bundle bundle(String name) {
        for (Bundle bundle : context().getBundles()) {
            if (name.equals(bundle.getSymbolicName())) {
                return bundle;
            }
        }
        throw new AssertionError("no bundle " + name);
    }

    /** Waits for a service and uses it. */
    static <T, R> R with(Class<T> type, Function<T, R> use) {
        ServiceTracker<T, T> tracker = new ServiceTracker<>(context(), type, null);
        tracker.open();
        try {
            T service = tracker.waitForService(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
            if (service == null) {
                throw new AssertionError("no service " + type.getName());
            }
            return use.apply(service);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            tracker.close();
        }
    }

    /** The port of the listener, once it listens. */
    static int port() {
        return with(ListenerInfo.class, info -> info.boundAddress().getPort());
    }

    static <T> ServiceRegistration<T> register(Class<T> type, T service, String... properties) {
        Dictionary<String, Object> all = new Hashtable<>();
        for (int i = 0; i < properties.length; i += 2) {
            all.put(properties[i], properties[i + 1]);
        }
        return context().registerService(type, service, all);
    }
}
