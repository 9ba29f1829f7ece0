package org.rmqtt.config.sync;

import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.slf4j.LoggerFactory;

/** Asks the HTTP server to reload its key store, and returns whether it has. A service does that, so this bundle does not depend on Jetty. */
record HttpsReloader(BundleContext context) implements BooleanSupplier {
    @Override
    public boolean getAsBoolean() {
        try {
            ServiceReference<?>[] found =
                    context.getServiceReferences(Callable.class.getName(), "(rmqtt.task=https-reload)");
            if (found == null) {
                return false;
            }
            try {
                return context.getService(found[0]) instanceof Callable<?> reload && Boolean.TRUE.equals(reload.call());
            } finally {
                context.ungetService(found[0]);
            }
        } catch (Exception e) {
            LoggerFactory.getLogger(HttpsReloader.class)
                    .warn("Failed to reload the key store of the HTTP server; restarting it: {}", e.toString());
            return false;
        }
    }
}
