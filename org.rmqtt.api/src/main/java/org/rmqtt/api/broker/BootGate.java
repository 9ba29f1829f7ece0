package org.rmqtt.api.broker;

import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Keeps the listeners closed until the node is ready. The core offers it; whoever starts the plug-ins opens it once. From
 * then on a Condition with the id {@link #CONDITION_ID} is registered, and it stays as long as the core: a plug-in that
 * stops later closes no listener.
 */
@ProviderType
public interface BootGate {
    /** The {@code osgi.condition.id} of the condition that listeners wait for. */
    String CONDITION_ID = "rmqtt.boot.complete";

    /** The broker, before it is registered as a service. */
    BrokerRuntime runtime();

    /**
     * Registers the {@link BrokerRuntime}, unless that has happened. A container starts all bundles in any order, and a feed or a cluster
     * must not start before the sessions are recovered. Any thread.
     */
    void recovered();

    /**
     * Opens the gate; any thread, any number of times.
     *
     * @param waiting the cluster plug-ins that are not ready although the node was to start with them; unless it is empty,
     *     clients are refused with Server unavailable until the node has joined its cluster
     */
    void open(Set<String> waiting);

    /** Opens the listeners early. They refuse clients with Server unavailable until {@link #open}. Any thread, any number of times. */
    void listen();
}
