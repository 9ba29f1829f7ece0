package org.rmqtt.config.cluster;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.config.SuspendedTable;

/** The {@link SuspendedTable} services of this node, by {@code plug-in/name}. Thread-safe. */
final class SuspendedTables {
    private final BundleContext context;
    private final Map<String, ServiceRegistration<SuspendedTable>> registered = new ConcurrentHashMap<>();

    SuspendedTables(BundleContext context) {
        this.context = context;
    }

    void suspend(String key) {
        String[] parts = key.split("/", 2);
        if (parts.length == 2 && !registered.containsKey(key)) {
            ServiceRegistration<SuspendedTable> added =
                    context.registerService(SuspendedTable.class, new SuspendedTable(parts[0], parts[1]), null);
            if (registered.putIfAbsent(key, added) != null) {
                added.unregister();
            }
        }
    }

    void resume(String key) {
        ServiceRegistration<SuspendedTable> registration = registered.remove(key);
        if (registration != null) {
            registration.unregister();
        }
    }

    void close() {
        registered.keySet().forEach(this::resume);
    }
}
