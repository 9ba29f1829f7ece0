package org.rmqtt.http.api;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jetbrains.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.http.api.endpoints.BridgeConfigEndpoints;
import org.rmqtt.http.api.endpoints.BridgeEndpoints;
import org.rmqtt.http.api.endpoints.BridgeTestEndpoint;
import org.rmqtt.http.api.endpoints.LinkEndpoint;
import org.rmqtt.http.api.endpoints.QueueEndpoints;
import org.rmqtt.http.api.node.BridgeActions;
import org.rmqtt.http.api.node.GuardedServices;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.QueueActions;
import org.rmqtt.http.api.node.RemovedBridges;

/** Bridges, links between sites, and work queues. */
@Component(service = BridgeComponent.class)
public final class BridgeComponent extends Feature {
    /** The newest first. */
    private final List<BridgeControl> bridges = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable QueueControl queueControl;

    @Activate
    public BridgeComponent(@Reference ApiContext api, @Reference PluginComponent plugins) {
        super(api);
        NodeQueries queries = api.queries;
        GuardedServices guarded = new GuardedServices(api.runtime.pluginMonitor());
        BridgeActions actions = new BridgeActions(
                queries.self(), () -> guarded.bridges(bridges), plugins.actions, new RemovedBridges(api.runtime));
        actions.offerTo(queries);
        api.meters.put("bridges", actions::meters);
        new BridgeEndpoints(queries, plugins.changes).addTo(endpoints);
        new BridgeConfigEndpoints(queries, plugins.changes, plugins.actions, api.executor).addTo(endpoints);
        new BridgeTestEndpoint(api.bundle, api.runtime, plugins.actions).addTo(endpoints);
        new LinkEndpoint(api.bundle, plugins.changes, api.executor).addTo(endpoints);

        QueueActions queues = new QueueActions(queries.self(), () -> Optional.ofNullable(queueControl));
        queues.offerTo(queries);
        api.meters.put("queues", queues::meters);
        new QueueEndpoints(queries).addTo(endpoints);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addBridge(BridgeControl bridge) {
        bridges.add(0, bridge);
    }

    void removeBridge(BridgeControl bridge) {
        bridges.remove(bridge);
    }
}
