package org.rmqtt.launcher;

import java.lang.reflect.Proxy;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SIGHUP, which would otherwise stop the JVM, runs every {@link Runnable} service that has the property {@code rmqtt.reload}. */
final class ReloadSignal {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadSignal.class);

    private final Framework framework;

    ReloadSignal(Framework framework) {
        this.framework = framework;
    }

    /** By reflection, since the compiler warns about {@code sun.misc}. */
    void install() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object reloader = Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() == Object.class) {
                            return method.invoke(this, arguments);
                        }
                        reload();
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), reloader);
        } catch (ReflectiveOperationException e) {
            LOG.debug("SIGHUP is not available on this platform", e);
        }
    }

    private synchronized void reload() throws InvalidSyntaxException {
        BundleContext context = framework.getBundleContext();
        if (framework.getState() != Bundle.ACTIVE || context == null) {
            return;
        }
        for (ServiceReference<Runnable> reference : context.getServiceReferences(Runnable.class, "(rmqtt.reload=*)")) {
            try {
                Optional.ofNullable(context.getService(reference)).ifPresent(Runnable::run);
                context.ungetService(reference);
            } catch (RuntimeException e) {
                LOG.error("Failed to reload {} on SIGHUP", reference.getProperty("rmqtt.reload"), e);
            }
        }
        LOG.info("Received SIGHUP; reopened the log, and reloading the configuration and certificates");
    }
}
