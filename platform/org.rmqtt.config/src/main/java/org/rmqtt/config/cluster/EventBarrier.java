package org.rmqtt.config.cluster;

import java.io.IOException;
import java.util.Hashtable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;

/** Waits until components have received their configurations. Config Admin delivers its events in order, on one thread. */
final class EventBarrier {
    private static final String PID = "rmqtt.barrier";
    private static final long TIMEOUT_SECONDS = 60;

    private final BundleContext context;
    private final ConfigurationAdmin admin;

    EventBarrier(BundleContext context, ConfigurationAdmin admin) {
        this.context = context;
        this.admin = admin;
    }

    /** Blocks until every listener has had the events so far. */
    synchronized void await() throws IOException {
        CountDownLatch delivered = new CountDownLatch(1);
        ConfigurationListener listener = event -> {
            if (event.getPid().equals(PID) && event.getType() == ConfigurationEvent.CM_DELETED) {
                delivered.countDown();
            }
        };
        ServiceRegistration<ConfigurationListener> registration =
                context.registerService(ConfigurationListener.class, listener, null);
        try {
            Configuration marker = admin.getConfiguration(PID, "?");
            marker.update(new Hashtable<>());
            marker.delete();
            if (!delivered.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(
                        "plug-ins did not accept their configuration within the timeout of " + TIMEOUT_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is shutting down", e);
        } finally {
            registration.unregister();
        }
    }
}
