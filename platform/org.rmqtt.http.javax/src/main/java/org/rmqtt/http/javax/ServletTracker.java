package org.rmqtt.http.javax;

import jakarta.servlet.Servlet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.felix.http.javaxwrappers.ServletWrapper;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;

/** Registers a {@code javax.servlet.Servlet} for each Jakarta servlet that a bundle of RMQTT registers with a pattern. */
final class ServletTracker extends ServiceTracker<Servlet, ServletTracker.Adapter> {
    private static final String PATTERN = "osgi.http.whiteboard.servlet.pattern";
    private static final String NAME = "osgi.http.whiteboard.servlet.name";

    ServletTracker(BundleContext context) {
        super(context, Servlet.class, null);
    }

    @Override
    public @Nullable Adapter addingService(ServiceReference<Servlet> reference) {
        Bundle owner = reference.getBundle();
        if (owner == null || !String.valueOf(owner.getSymbolicName()).startsWith("org.rmqtt.")) {
            return null;
        }
        Servlet servlet = context.getService(reference);
        if (servlet == null) {
            return null;
        }
        Adapter adapter = new Adapter(servlet);
        adapter.register(reference);
        return adapter;
    }

    @Override
    public void modifiedService(ServiceReference<Servlet> reference, Adapter adapter) {
        adapter.register(reference);
    }

    @Override
    public void removedService(ServiceReference<Servlet> reference, Adapter adapter) {
        adapter.close();
        context.ungetService(reference);
    }

    /** Omits the pattern of the root page, which belongs to the container. */
    private static String[] patterns(ServiceReference<Servlet> reference) {
        Object value = reference.getProperty(PATTERN);
        Stream<?> all = value instanceof Object[] array
                ? Stream.of(array)
                : value instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(value);
        return all.map(String::valueOf).filter(pattern -> !pattern.isEmpty()).toArray(String[]::new);
    }

    /** The registration of one wrapped servlet. */
    final class Adapter {
        private final Servlet servlet;
        private @Nullable ServiceRegistration<?> registration;
        private boolean isClosed;

        private Adapter(Servlet servlet) {
            this.servlet = servlet;
        }

        /** Replaces the previous registration. */
        private synchronized void register(ServiceReference<Servlet> reference) {
            unregister();
            String[] patterns = patterns(reference);
            if (isClosed || patterns.length == 0) {
                return;
            }
            Map<String, Object> properties = new HashMap<>();
            // the default name is that of the class, which all wrappers share
            properties.put(NAME, servlet.getClass().getName() + "-" + reference.getProperty(Constants.SERVICE_ID));
            // includes the context selector: a servlet that asks for a protected context must not get the default one
            for (String key : reference.getPropertyKeys()) {
                if (key.startsWith("osgi.http.whiteboard.")
                        || key.startsWith("servlet.init.")
                        || key.equals(Constants.SERVICE_RANKING)) {
                    properties.put(key, reference.getProperty(key));
                }
            }
            properties.put(PATTERN, patterns);
            registration = context.registerService(
                    javax.servlet.Servlet.class, new ServletWrapper(servlet), FrameworkUtil.asDictionary(properties));
        }

        /** Prevents further registrations: the tracker may report a modification on another thread after the removal. */
        private synchronized void close() {
            isClosed = true;
            unregister();
        }

        private void unregister() {
            if (registration != null) {
                registration.unregister();
                registration = null;
            }
        }
    }
}
