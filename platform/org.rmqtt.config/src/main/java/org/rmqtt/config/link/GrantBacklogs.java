package org.rmqtt.config.link;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.link.LinkQueues;

/** Inspects the queues of grants on a running node. Calls block. */
record GrantBacklogs(BundleContext context) {

    private static final long TIMEOUT_SECONDS = 5;
    private static final Optional<String> UNKNOWN = Optional.of("this node cannot inspect it now");

    /** As {@link org.rmqtt.support.link.LinkStore#backlog}. */
    Optional<String> of(String grant) {
        ServiceReference<BrokerRuntime> reference = context.getServiceReference(BrokerRuntime.class);
        BrokerRuntime runtime = reference == null ? null : context.getService(reference);
        if (runtime == null) {
            return UNKNOWN;
        }
        try {
            return runtime.linkQueues()
                    .status(grant)
                    .thenApply(status -> status.flatMap(GrantBacklogs::describe))
                    .toCompletableFuture()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(failure -> UNKNOWN)
                    .join();
        } finally {
            context.ungetService(reference);
        }
    }

    /** Only the owner knows the size. The queue of a removed grant ends when it is empty. */
    private static Optional<String> describe(LinkQueues.Status status) {
        if (status.queue().isEmpty()) {
            return Optional.of("node " + status.node() + " has one");
        }
        long count = status.queue().get().messages();
        return count == 0 ? Optional.empty() : Optional.of("it has " + count + (count == 1 ? " message" : " messages"));
    }
}
