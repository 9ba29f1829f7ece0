package org.rmqtt.session.storage;

import java.io.IOException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.broker.PluginRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plug-in that keeps sessions in Redis: it reads the same settings, and runs as long as this one does. */
final class RedisPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(RedisPlugin.class);
    private static final String NAME = "rmqtt-session-storage-redis";

    private final BundleContext context;

    /** Starts it. */
    RedisPlugin(BundleContext context) throws IOException {
        this.context = context;
        try {
            with(registry -> registry.start(NAME));
        } catch (PluginRegistry.PluginException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @FunctionalInterface
    private interface Action {
        void run(PluginRegistry registry) throws PluginRegistry.PluginException;
    }

    private void with(Action action) throws PluginRegistry.PluginException {
        ServiceReference<PluginRegistry> reference = context.getServiceReference(PluginRegistry.class);
        if (reference != null) {
            action.run(context.getService(reference));
            context.ungetService(reference);
        }
    }

    /** Stops it, unless the whole node ends, which does the same. */
    void stop() {
        try {
            with(registry -> registry.stop(NAME));
        } catch (PluginRegistry.PluginException e) {
            LOG.error("{}", e.getMessage());
        }
    }
}
