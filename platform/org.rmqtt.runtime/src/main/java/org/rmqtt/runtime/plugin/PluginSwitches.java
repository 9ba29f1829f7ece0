package org.rmqtt.runtime.plugin;

import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.broker.PluginRegistry;

/**
 * Starts and stops the plug-ins of a bundle that has several, by a Condition for each. That outlives an update of the
 * bundle, which the state of a disabled component would not. Thread-safe.
 */
final class PluginSwitches {
    private final BundleContext context;
    private final Map<String, CompletableFuture<ServiceRegistration<Condition>>> on = new ConcurrentHashMap<>();

    PluginSwitches(BundleContext context) {
        this.context = context;
    }

    boolean isOn(String name) {
        return on.containsKey(name);
    }

    void turnOn(String name) {
        CompletableFuture<ServiceRegistration<Condition>> registration = new CompletableFuture<>();
        if (on.putIfAbsent(name, registration) == null) {
            registration.complete(context.registerService(
                    Condition.class,
                    Condition.INSTANCE,
                    new Hashtable<>(Map.of(Condition.CONDITION_ID, PluginRegistry.CONDITION + name))));
        }
    }

    void turnOff(String name) {
        Optional.ofNullable(on.remove(name))
                .ifPresent(registration -> registration.thenAccept(ServiceRegistration::unregister));
    }
}
