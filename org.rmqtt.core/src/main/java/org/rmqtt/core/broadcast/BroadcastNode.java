package org.rmqtt.core.broadcast;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.cluster.Termination;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.core.node.StandaloneLog;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InnerIds;
import org.rmqtt.wire.PresenceProto;
import org.rmqtt.wire.RequestProto;
import org.rmqtt.wire.ResponseProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broadcast cluster as the rest of the node sees it; it costs nothing until a plug-in joins. Any thread but a loop may change it. */
public final class BroadcastNode implements Broadcast, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BroadcastNode.class);

    private final OwnNode host;
    private final ClusterClock clock;
    private final StandaloneLog standalone;
    private final Supplier<LoopContexts> gate;
    private final Inventory inventory;
    private final Map<Long, PeerNode.Known> known = new ConcurrentHashMap<>();
    private final AtomicLong logs = new AtomicLong();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Mesh mesh;
    private volatile boolean hasBegun;
    private volatile boolean isUsed;

    /** The peers that had a queue here when the node started, or when its plug-in stopped. */
    private volatile List<Long> absentPeers = List.of();

    // confined to the thread
    private PeerNetwork network;
    private Terms terms;

    /** Before the node starts alone; the gate is asked for later. */
    public BroadcastNode(
            ClusterClock clock, OwnNode host, Routing routing, StandaloneLog standalone, Supplier<LoopContexts> gate) {
        this.host = host;
        this.gate = gate;
        this.clock = clock;
        this.standalone = standalone;
        inventory = new Inventory(clock, this::highestStamp);
        standalone.observeWith(state -> {
            inventory.follow(inventory.isOn() ? state : null);
            return inventory;
        });
        routing.relayBy(clientId ->
                known.isEmpty() ? null : host.services().registry().get(InnerIds.link(host.id(), owner(clientId))));
    }

    private long highestStamp(String clientId) {
        return stampAt(owner(clientId), clientId);
    }

    private long stampAt(long node, String clientId) {
        PeerNode.Known peer = known.get(node);
        PresenceProto presence = peer == null ? null : peer.announced().clients.get(clientId);
        return presence == null ? -1 : presence.getStamp();
    }

    /** The other node that has the newest session of a client; 0 if none is known. */
    public long owner(String clientId) {
        long owner = 0;
        for (long node : known.keySet()) {
            owner = stampAt(node, clientId) > stampAt(owner, clientId) ? node : owner;
        }
        return owner;
    }

    private void onThread(Runnable step) {
        // a thread that has ended takes steps and never does them
        host.env().join(CompletableFuture.anyOf(CompletableFuture.runAsync(step, host.thread()), closed));
    }

    @Override
    public void join(PeerNetwork newNetwork, Terms newTerms) {
        if (host.cluster().isMember()) {
            throw new IllegalStateException("this node is already a member of a Raft cluster");
        }
        isUsed = true;
        onThread(() -> {
            if (network != newNetwork) {
                stop();
            }
            network = newNetwork;
            terms = newTerms;
            start();
        });
        var unused = meetPeers();
    }

    /** The node has what was stored, and is about to take clients: waits a little until it has met the others. */
    public void begin() {
        hasBegun = true;
        absentPeers = queues().boxed().toList();
        if (isUsed) {
            onThread(this::start);
        }
        clock.join(CompletableFuture.anyOf(meetPeers(), closed));
    }

    /**
     * Why a client cannot resume a session that this node lacks; empty if it can. Without the plug-in, no peer can be asked for it, and a
     * new session would later replace the one with the messages. Any thread.
     */
    public String unknownSessionRefusal() {
        if (absentPeers.isEmpty() || mesh != null || host.cluster().isMember()) {
            return "";
        }
        return absentPeers.stream()
                .map(peer -> InnerIds.link(host.id(), peer))
                .filter(queue -> host.services().registry().get(queue) != null)
                .findFirst()
                .map(queue -> "another node may have the session, but " + PLUGIN + " is not running. Start it, or"
                        + " leave that cluster by deleting the session " + queue)
                .orElse("");
    }

    /** Why the peers prevent the finalization of an update; empty if they do not. */
    public String finalizationObstacle() {
        Mesh current = mesh;
        return current == null ? "" : current.finalizationObstacle();
    }

    /** Adopts the time of the peers that answer. From then on, starting nodes adopt this node's time. */
    private CompletableFuture<?> meetPeers() {
        Mesh begun = mesh;
        if (begun == null) {
            return CompletableFuture.completedFuture(true);
        }
        return within(
                        OwnNode.all(begun.peers().map(peer -> peer.met)),
                        begun.terms().downTimeout().toMillis())
                .thenCompose(met -> within(
                        CompletableFuture.supplyAsync(begun::measureClocks, host.thread())
                                .thenCompose(measured -> measured),
                        PeerNode.PATIENCE_MILLIS))
                .thenRun(clock::beginServing);
    }

    private CompletableFuture<Boolean> within(CompletableFuture<?> step, long timeoutMillis) {
        return clock.withTimeout(step.handle((done, failure) -> true), false, timeoutMillis);
    }

    private void start() {
        if (network == null || !hasBegun) {
            return;
        }
        if (mesh == null) {
            standalone.with(inventory::follow);
            mesh = new Mesh(
                    host,
                    gate.get(),
                    network,
                    terms,
                    inventory,
                    id -> known.computeIfAbsent(
                            id, node -> new PeerNode.Known(new Announced(), new Inflow(host, node), new HashSet<>())));
            LOG.info("Node {} joined the broadcast cluster; peers: {}", host.id(), network.peers());
        } else {
            mesh.update(terms);
        }
        known.keySet().retainAll(network.peers());
        queues().filter(peer -> !known.containsKey(peer)).forEach(peer -> {
            LOG.warn("Node {} is no longer in the peer list; dropping the messages queued for it", peer);
            new Termination(
                            host.env(),
                            host.cluster(),
                            host.services().registry(),
                            host.services().log())
                    .of(InnerIds.link(host.id(), peer));
        });
    }

    /** The nodes that this one has a queue for. */
    private LongStream queues() {
        Stream<String> ids = host.cluster().isMember()
                ? host.cluster().stateMachine().clients().stream().map(ClientRecord::clientId)
                : host.services().registry().all().stream().map(Session::clientId);
        return ids.filter(id -> InnerIds.isReserved(id) && id.equals(InnerIds.link(host.id(), InnerIds.peerOfLink(id))))
                .mapToLong(InnerIds::peerOfLink);
    }

    @Override
    public void leave() {
        Mesh ending = mesh;
        if (ending != null) {
            // messages of QoS 0 are in no queue once they are under way
            host.env()
                    .await(
                            CompletableFuture.supplyAsync(ending::flush, host.thread())
                                    .thenCompose(Function.identity()),
                            PeerNode.PATIENCE_MILLIS);
        }
        onThread(this::stop);
    }

    private void stop() {
        network = null;
        if (mesh != null) {
            absentPeers = mesh.terms().refusesAbsent()
                    ? mesh.peers().map(peer -> peer.id).toList()
                    : List.of();
            mesh.close();
            mesh = null;
            inventory.follow(null);
            LOG.info("Node {} has left the broadcast cluster", host.id());
        }
    }

    /** The node has another log. */
    public void moved() {
        long log = logs.incrementAndGet();
        if (host.cluster().isMember()) {
            queues().forEach(peer -> host.thread().execute(() -> {
                stop();
                new Leftovers(host, gate.get(), peer, () -> logs.get() == log, () -> known.remove(peer)).look();
            }));
        }
    }

    /** The limit that the memory of the other nodes sets; any thread. */
    public PeerLimit peerLimit() {
        Mesh now = mesh;
        return now == null ? PeerLimit.NONE : now.peers().map(PeerNode::limit).reduce(PeerLimit.NONE, PeerLimit::and);
    }

    /** The heap of what this node and the others have announced; any thread. */
    public long weight() {
        long bytes = inventory.weight();
        if (known.isEmpty()) {
            // each SUBSCRIBE asks several times, and an iterator is an allocation
            return bytes;
        }
        for (PeerNode.Known peer : known.values()) {
            bytes += peer.announced().weight();
        }
        return bytes;
    }

    // ---- for operators

    /** The view of a node that is alone, with what this knows. */
    public ClusterView view(ClusterView alone) {
        Mesh now = mesh;
        if (now == null) {
            return alone;
        }
        Map<String, Long> figures = new HashMap<>();
        now.peers().forEach(peer -> {
            figures.put("queued_for_node_" + peer.id, peer.link().queue().messages());
            figures.put("dropped_for_node_" + peer.id, peer.link().queue().dropped());
        });
        List<Long> up = Stream.concat(
                        Stream.of(host.id()), now.peers().filter(PeerNode::isUp).map(peer -> peer.id))
                .sorted()
                .toList();
        return new ClusterView(
                host.id(), false, up, 0, now.terms().clusterId(), STATE, "", 0, 0, alone.level(), figures);
    }

    /** Figures that take the place of those of a node that is alone. */
    public Map<String, Long> gauges() {
        Mesh now = mesh;
        return now == null
                ? Map.of()
                : Map.of(
                        "cluster.nodes",
                        1 + now.peers().filter(PeerNode::isUp).count(),
                        "cluster.messages.queued",
                        now.peers()
                                .mapToLong(peer -> peer.link().queue().messages())
                                .sum());
    }

    /** A subscription of the queue for a node stands for those of that node. */
    public static RouteView shown(RouteView route) {
        long peer = InnerIds.peerOfLink(route.clientId());
        return peer < 0
                ? route
                : new RouteView(route.filter(), route.text(), route.clientId(), peer, route.online(), route.options());
    }

    private CompletableFuture<ResponseProto> askOwner(RequestProto.Kind kind, String clientId) {
        return Stream.ofNullable(mesh)
                .flatMap(Mesh::peers)
                .filter(peer -> peer.id == owner(clientId))
                .findAny()
                .map(peer -> peer.ask(PeerNode.request(kind).setClientId(clientId))
                        .thenApply(answer -> {
                            if (answer == null || answer.getRefused()) {
                                throw new IllegalStateException(
                                        "node " + peer.id + ", which owns the session, is not responding");
                            }
                            return answer;
                        }))
                .orElse(CompletableFuture.completedFuture(null));
    }

    /** Ends a session of another node; whether there was one. */
    public CompletionStage<Boolean> kick(String clientId) {
        return askOwner(RequestProto.Kind.END, clientId).thenApply(Objects::nonNull);
    }

    /** The subscriptions of a client of another node. */
    public CompletionStage<List<RouteView>> subscriptions(String clientId) {
        return askOwner(RequestProto.Kind.DESCRIBE, clientId)
                .thenApply(SessionGiver::session)
                .thenApply(session -> session == null
                        ? List.of()
                        : session.filters().stream()
                                .map(each -> new RouteView(
                                        each.filter().filter(),
                                        each.filter().text(),
                                        clientId,
                                        session.origin().id(),
                                        session.online(),
                                        each.options()))
                                .toList());
    }

    @Override
    public void close() {
        host.thread().shutdownNow();
        closed.complete(null);
    }
}
