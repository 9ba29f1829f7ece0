package org.rmqtt.core.broker;

import java.util.concurrent.ExecutorService;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.GuardedRetainStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the role of keeping retained messages to the best store that is there; the messages themselves stay in the core. */
@Component(
        service = {},
        immediate = true)
public final class RetainStoreComponent {
    private static final Logger LOG = LoggerFactory.getLogger(RetainStoreComponent.class);

    private final Broker broker;
    private RetainStore current;
    private Runnable retire = () -> {};

    /** Works for the running broker. */
    @Activate
    public RetainStoreComponent(@Reference BrokerHolder holder) {
        broker = holder.broker();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void setStore(RetainStore store, ServiceReference<RetainStore> reference) {
        current = store;
        String name = reference.getBundle().getSymbolicName();
        Guarded<RetainStore> guarded = broker.hooks().monitor().guard(name, RetainStore.class, store);
        retire = guarded::retire;
        ExecutorService loader = broker.env().newExecutor("rmqtt-retain-load", 1);
        loader.execute(() -> {
            try {
                load(store, guarded);
            } finally {
                loader.shutdown();
            }
        });
    }

    private void load(RetainStore store, Guarded<RetainStore> guarded) {
        broker.retained()
                .mirror()
                .use(
                        new GuardedRetainStore(guarded),
                        failure -> LOG.error(
                                "Failed to copy the retained messages to the store of {}", guarded.name(), failure));
        synchronized (this) {
            if (current == store) {
                broker.keptRetained().setReplaced(true);
            }
        }
    }

    synchronized void unsetStore(RetainStore store) {
        if (current == store) {
            current = null;
            retire.run();
            broker.retained().mirror().use(null, failure -> {});
            broker.keptRetained().setReplaced(false);
        }
    }
}
