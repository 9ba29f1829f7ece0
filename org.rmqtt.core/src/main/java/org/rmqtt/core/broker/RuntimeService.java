package org.rmqtt.core.broker;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.broker.BrokerRuntime;

/** Registers the {@link BrokerRuntime}, whose arrival activates plug-ins and applications. Thread-safe. */
public final class RuntimeService {
    private final BundleContext context;
    private final BrokerRuntime runtime;
    private final AtomicBoolean isDecided = new AtomicBoolean();
    private final CompletableFuture<ServiceRegistration<BrokerRuntime>> registration = new CompletableFuture<>();

    RuntimeService(BundleContext context, BrokerRuntime runtime) {
        this.context = context;
        this.runtime = runtime;
    }

    BrokerRuntime runtime() {
        return runtime;
    }

    /** Does nothing the second time, or after {@link #close}. */
    void register() {
        if (isDecided.compareAndSet(false, true)) {
            registration.complete(context.registerService(BrokerRuntime.class, runtime, null));
        }
    }

    void close() {
        isDecided.set(true);
        var unused = registration.thenAccept(ServiceRegistration::unregister);
    }
}
