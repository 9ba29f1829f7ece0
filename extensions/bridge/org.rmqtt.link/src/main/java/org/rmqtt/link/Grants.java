package org.rmqtt.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.tenant.Tenant;

/**
 * The links that this side accepts. A link's session has the client id {@code $link/NAME}, and its control connections {@code
 * $link/NAME/RANDOM}. The public methods are for any thread, and the others for the plug-in's.
 */
final class Grants {

    static final String PAUSED = "the link is paused there";

    private static final Duration MIN_SESSION_EXPIRY = Duration.ofDays(1);

    private record Running(AcceptedLink link, ServiceRegistration<BridgeControl> registration) {}

    /** One version of a grant, which its connections share. */
    private static final class Gate {
        final Table grant;
        final LongAdder withheld;
        volatile String revocation = "";

        Gate(Table grant, LongAdder withheld) {
            this.grant = grant;
            this.withheld = withheld;
        }
    }

    private static final LinkConnection REMOVED = new LinkConnection() {
        @Override
        public CompletionStage<AuthDecision> admit() {
            return CompletableFuture.completedFuture(
                    new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, "its grant has changed"));
        }
    };

    private final LinkContext context;
    private final AccessControl access;
    private final BundleContext bundle;
    private final Map<String, Running> running = new HashMap<>();
    private final Map<String, LinkTraffic> traffic = new ConcurrentHashMap<>();
    private volatile Map<String, Table> byName = Map.of();
    private volatile Map<String, Gate> gates = Map.of();
    private volatile String obstacle = "";

    Grants(LinkContext context, AccessControl access, BundleContext bundle) {
        this.access = access;
        this.context = context;
        this.bundle = bundle;
    }

    /** Replaces the grants. */
    public void configure(List<Table> grants) {
        byName = grants.stream().collect(Collectors.toMap(grant -> grant.text("name"), grant -> grant));
        Map<String, Gate> next = new HashMap<>();
        byName.forEach((name, grant) -> {
            Gate old = gates.get(name);
            boolean isSame = old != null && old.grant.equalsBut(grant, Set.of());
            next.put(name, isSame ? old : new Gate(grant, old == null ? new LongAdder() : old.withheld));
        });
        Map<String, Gate> before = gates;
        gates = next;
        before.forEach((name, old) -> {
            Gate successor = next.get(name);
            if (successor == null) {
                old.revocation = "its grant was removed";
            } else if (!successor.equals(old)) {
                old.revocation = successor.grant.flag("paused") ? PAUSED : "its grant has changed";
            }
        });
        context.thread().execute(() -> apply(byName, "its grant was removed"));
    }

    private void apply(Map<String, Table> grants, String reasonOfRemoval) {
        for (String name : List.copyOf(running.keySet())) {
            if (!grants.containsKey(name)) {
                Running removed = Objects.requireNonNull(running.remove(name));
                removed.link.close(reasonOfRemoval);
                removed.registration.unregister();
                traffic.remove(name);
            }
        }
        grants.forEach((name, grant) ->
                running.computeIfAbsent(name, key -> start(grant)).link.change(grant));
    }

    private Running start(Table grant) {
        AcceptedLink link = new AcceptedLink(context, grant, trafficOf(grant));
        return new Running(link, bundle.registerService(BridgeControl.class, link, null));
    }

    private LinkTraffic trafficOf(Table grant) {
        return traffic.computeIfAbsent(grant.text("name"), name -> new LinkTraffic());
    }

    /** The link that a local client id belongs to; empty for an ordinary client. */
    private static String nameOf(String clientId) {
        return clientId.startsWith(LinkIds.PREFIX)
                ? clientId.substring(LinkIds.PREFIX.length()).split("/", 2)[0]
                : "";
    }

    private @Nullable Table grantOf(ClientInfo client) {
        Table grant = client.clientId().startsWith(LinkIds.PREFIX) ? byName.get(nameOf(client.clientId())) : null;
        return grant != null && grant.has("username") && grant.text("username").equals(client.username())
                ? grant
                : null;
    }

    /** Reserves the client ids of links for their users. */
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {

        Table grant = grantOf(client);
        if (grant == null) {
            return Optional.of(new AuthDecision.Deny(
                    ReasonCode.NOT_AUTHORIZED, "rmqtt-link has no grant with this link name and user name"));
        }
        String reason = grant.flag("paused") ? PAUSED : obstacle;
        return reason.isEmpty()
                ? Optional.empty()
                : Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, reason));
    }

    /** The limits of a link's session. */
    public ClientLimits limits(ClientInfo client) {
        Table grant = grantOf(client);
        if (grant == null) {
            return ClientLimits.NONE;
        }
        if (isControl(client.clientId())) {
            return ClientLimits.NONE.withMaxQueueMessages(Announcement.MAX_QUEUED);
        }
        Duration maxAge = grant.duration("queue.max_age");
        return ClientLimits.NONE
                .withMaxQueueMessages(grant.number("queue.max_messages"))
                .withMaxInflight(grant.number("max_inflight"))
                .withMaxSubscriptions(0)
                .withMessageExpiry(maxAge)
                .withMaxSessionExpiry(maxAge.compareTo(MIN_SESSION_EXPIRY) > 0 ? maxAge : MIN_SESSION_EXPIRY);
    }

    /** Begins a connection of an authenticated client with a mounted id. */
    public LinkConnection open(ClientInfo client, Connect connect) {
        Gate gate = gates.get(nameOf(Tenant.localView(client).clientId()));
        if (gate == null || grantOf(Tenant.localView(client)) == null) {
            return REMOVED;
        }
        LinkPeer peer = new LinkPeer(client, connect, gate.grant);
        List<LinkStage> stages = new ArrayList<>(LinkStages.of(context, peer));
        stages.add(trafficOf(gate.grant));
        return new GrantedConnection(peer, stages, () -> gate.revocation, gate.withheld::increment);
    }

    static boolean isControl(String localClientId) {
        return localClientId.indexOf('/', LinkIds.PREFIX.length()) >= 0;
    }

    /** A client with a mounted id has connected. */
    public void connected(ClientInfo client) {
        ClientInfo local = Tenant.localView(client);
        if (grantOf(local) != null) {
            context.thread().execute(() -> serve(client));
        }
    }

    private void serve(ClientInfo client) {
        ClientInfo local = Tenant.localView(client);
        Running granted = grantOf(local) == null ? null : running.get(nameOf(local.clientId()));
        if (granted != null && isControl(local.clientId())) {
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
    }
}
