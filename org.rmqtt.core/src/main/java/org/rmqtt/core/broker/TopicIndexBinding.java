package org.rmqtt.core.broker;

import java.util.Objects;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.topic.TopicIndexes;

/**
 * Binds the broker to the topic tree bundle. The broker cannot start without that service, but a mandatory reference would stop it whenever
 * the bundle is updated. This component therefore registers itself at the first service, and stays when that goes.
 */
@Component(
        service = {},
        immediate = true)
public final class TopicIndexBinding {
    private final BundleContext context;
    private @Nullable TopicIndexes latest;
    private Consumer<TopicIndexes> listener = indexes -> {};

    /** The framework unregisters it when the core stops. */
    @Activate
    public TopicIndexBinding(BundleContext context) {
        this.context = context;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setIndexes(TopicIndexes indexes) {
        boolean isFirst;
        synchronized (this) {
            isFirst = latest == null;
            latest = indexes;
            listener.accept(indexes);
        }
        if (isFirst) {
            context.registerService(TopicIndexBinding.class, this, null);
        }
    }

    void unsetIndexes(TopicIndexes indexes) {
        // its indexes stay in use until there is a successor
    }

    synchronized TopicIndexes latest() {
        return Objects.requireNonNull(latest);
    }

    /** Passes the latest service to a listener, and then each later one. */
    synchronized void listen(Consumer<TopicIndexes> newListener) {
        listener = newListener;
        listener.accept(latest());
    }
}
