package org.rmqtt.core.broker;

import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.core.plugin.Guarded;

/** Tells the best store of messages that is there what is routed, and who subscribes. */
@Component(
        service = {},
        immediate = true)
public final class MessageStoreComponent {
    private final Broker broker;
    private MessageStore current;
    private Runnable retire = () -> {};

    /** Works for the running broker. */
    @Activate
    public MessageStoreComponent(@Reference BrokerHolder holder) {
        broker = holder.broker();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void setStore(MessageStore store, ServiceReference<MessageStore> reference) {
        current = store;
        String name = reference.getBundle().getSymbolicName();
        Guarded<MessageStore> guarded = broker.hooks().monitor().guard(name, MessageStore.class, store);
        retire = guarded::retire;
        broker.backlog().use(guarded);
    }

    synchronized void unsetStore(MessageStore store) {
        if (current == store) {
            current = null;
            retire.run();
            broker.backlog().use(null);
        }
    }
}
