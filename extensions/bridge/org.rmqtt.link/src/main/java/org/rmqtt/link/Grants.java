package org.rmqtt.link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;

/**
 * The links that this side accepts. A link's session has the client id {@code $link/NAME}, and its control connections {@code
 * $link/NAME/RANDOM}. The public methods are for any thread, and the others for the plug-in's.
 */
final class Grants {

    static final String PAUSED = "the link is paused there";

    private record Running(AcceptedLink link, ServiceRegistration<BridgeControl> registration) {}

    private final LinkContext context;
    private final AccessControl access;
    private final BundleContext bundle;
    private final GrantGate gate;
    private final Map<String, Running> running = new HashMap<>();
    private final Map<String, LinkTraffic> traffic = new ConcurrentHashMap<>();
    private volatile Map<String, Table> byName = Map.of();
    private final RefusedFilters refused = new RefusedFilters(name -> byName.containsKey(name), System::nanoTime);

    /** Its own registration, so that a flood of denials delays no other event. */
    private final ServiceRegistration<BrokerListener> denials;

    private final RefusedConnects refusedConnects = new RefusedConnects(name -> byName.containsKey(name));
    private final ServiceRegistration<BrokerListener> refusals;

    private String obstacle = "";

    Grants(LinkContext context, AccessControl access, BundleContext bundle) {
        this.access = access;
        this.context = context;
        this.bundle = bundle;
        this.gate = new GrantGate(this::stagesOf, context.runtime().linkQueues()::isHeld);
        this.denials = bundle.registerService(
                BrokerListener.class,
                refused,
                FrameworkUtil.asDictionary(Map.of(BrokerListener.TYPES, "AccessDenied")));
        this.refusals = bundle.registerService(
                BrokerListener.class,
                refusedConnects,
                FrameworkUtil.asDictionary(Map.of(BrokerListener.TYPES, "ConnectRefused")));
    }

    /** Any thread. */
    public GrantGate gate() {
        return gate;
    }

    /** Replaces the grants. */
    public void configure(List<Table> grants) {
        gate.configure(grants);
        byName = grants.stream().collect(Collectors.toMap(grant -> grant.text("name"), grant -> grant));
        context.thread().execute(() -> apply(byName, "its grant was removed"));
    }

    private void apply(Map<String, Table> grants, String reasonOfRemoval) {
        for (String name : List.copyOf(running.keySet())) {
            if (!grants.containsKey(name)) {
                Running removed = Objects.requireNonNull(running.remove(name));
                removed.link.close(reasonOfRemoval);
                removed.registration.unregister();
                traffic.remove(name);
                refusedConnects.forget(name);
            }
        }
        grants.forEach((name, grant) ->
                running.computeIfAbsent(name, key -> start(grant)).link.change(grant));
    }

    private Running start(Table grant) {
        AcceptedLink link = new AcceptedLink(context, grant, trafficOf(grant), refused, refusedConnects);
        return new Running(link, bundle.registerService(BridgeControl.class, link, null));
    }

    private LinkTraffic trafficOf(Table grant) {
        return traffic.computeIfAbsent(grant.text("name"), name -> new LinkTraffic());
    }

    /** Any thread. */
    private List<LinkStage> stagesOf(LinkPeer peer) {
        List<LinkStage> stages = new ArrayList<>(LinkStages.of(context, peer));
        stages.add(trafficOf(peer.grant()));
        return stages;
    }

    /** A client with a mounted id has connected. */
    public void connected(ClientInfo client) {
        if (byName.containsKey(GrantGate.nameOf(Tenant.localView(client).clientId()))) {
            context.thread().execute(() -> serve(client));
        }
    }

    private void serve(ClientInfo client) {
        ClientInfo local = Tenant.localView(client);
        Running granted = running.get(GrantGate.nameOf(local.clientId()));
        if (granted != null && GrantGate.isControl(local.clientId())) {
            granted.link.announceTo(client.clientId());
        }
    }

    /**
     * Disconnects the links from a node that is about to leave its cluster, which gives 600 ms of notice. It would acknowledge messages that
     * the cluster's subscribers never get, and take the links' queues along.
     */
    void checkNode() {
        if (!running.isEmpty()) {
            context.obstacle().thenAcceptAsync(this::setObstacle, context.thread());
        }
    }

    private void setObstacle(String next) {
        boolean isNew = !next.isEmpty() && obstacle.isEmpty();
        obstacle = next;
        gate.setObstacle(next);
        if (isNew) {
            access.disconnect(client -> LinkIds.isLink(client.clientId()), next);
        }
    }

    /** Call it once a second. */
    void check() {
        running.values().forEach(each -> each.link.check());
    }

    void close() {
        apply(Map.of(), "rmqtt-link has been stopped there");
        denials.unregister();
        refusals.unregister();
    }
}
