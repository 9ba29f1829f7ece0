package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.broadcast.BroadcastNode;
import org.rmqtt.core.client.ConnectLimits;
import org.rmqtt.core.client.LoopConnections;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.client.LoopDisconnector;
import org.rmqtt.core.client.NodeAccess;
import org.rmqtt.core.client.ReadingHold;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.cluster.ClusterParts;
import org.rmqtt.core.cluster.PublisherHold;
import org.rmqtt.core.cluster.Views;
import org.rmqtt.core.copies.MessageNumbers;
import org.rmqtt.core.delivery.Backlog;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.feed.Feeds;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.keep.Keeper;
import org.rmqtt.core.keep.KeptClients;
import org.rmqtt.core.keep.KeptDelayed;
import org.rmqtt.core.keep.KeptInboxCopies;
import org.rmqtt.core.keep.KeptInboxes;
import org.rmqtt.core.keep.KeptRetained;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.metrics.ShownCounters;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.core.session.SessionViews;
import org.rmqtt.core.session.SessionWills;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All parts of the broker of one node, put together. */
final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final long SWEEP_SECONDS = 10;
    private static final long SAMPLE_SECONDS = 5;
    private static final long CLOSE_SECONDS = 5;

    private final List<SessionLoop> loops;
    private final Counters counters;
    private final ShownCounters shownCounters;
    private final Stats stats = new Stats(this);
    private final Hooks hooks;
    private final Events events;
    private final Routing routing;
    private final SessionRegistry registry = new SessionRegistry();
    private final MemoryBudget memory = MemoryBudget.ofHeap();
    private final RetainedMessages retained = new RetainedMessages(memory);
    private final ConnectLimits limits = new ConnectLimits();
    private final NodeDelivery nodeDelivery;
    private final DelayedMessages delayed;
    private final Cluster cluster;
    private final SessionServices services;
    private final List<LoopContext> contexts = new ArrayList<>();
    private final List<LoopConnections> connections = new ArrayList<>();
    private final LoopContexts gate;
    private final KeptClients keptClients;
    private final KeptRetained keptRetained;
    private final Keeper keeper;
    private final Feeds feeds;
    private final BroadcastNode broadcast;
    private final Passage passage = new Passage();
    private volatile boolean closed;

    Broker(long nodeId, SessionLoops sessionLoops) {
        loops = sessionLoops.all();
        counters = new Counters(loops.size());
        shownCounters = new ShownCounters(counters);
        hooks = new Hooks(counters);
        events = new Events(counters, hooks, memory);
        memory.notices().countIn(counters);
        routing = new Routing(new RoutingTable(nodeId, loops.size(), registry::get));
        nodeDelivery = new NodeDelivery(loops, routing, memory);
        delayed = new DelayedMessages(loops.get(0), this::publishDelayed, memory, passage);
        LogSwitch log =
                new LogSwitch(this::epochNow, () -> counters.add(Counter.COMMAND_BUSY), counters.commitLatency());
        ClusterSide side = new ClusterSide();
        OpenWills wills = new OpenWills(memory);
        services = new SessionServices(log, registry, hooks, events, retained, delayed, side, wills);
        ObligationRunner obligations = new ObligationRunner(nodeId, wills);
        obligations.start(log, this::willsOf);
        for (SessionLoop loop : loops) {
            LoopDelivery delivery = nodeDelivery.on(loop);
            delivery.setRetained(retained::current);
            LoopContext context = new LoopContext(services, loop, delivery, counters.page(loop.index()));
            contexts.add(context);
            connections.add(new LoopConnections(context));
        }
        ClusterParts parts = new ClusterParts(
                nodeId,
                loops,
                log,
                routing,
                nodeDelivery,
                registry,
                this::shell,
                obligations,
                retained,
                side,
                counters,
                this::finishClients,
                this::closeClients,
                new PublisherHold(this::holdClients));
        cluster = new Cluster(parts);
        broadcast = new BroadcastNode(parts, services, cluster, this::gate);
        keptClients = new KeptClients(cluster);
        cluster.keptBy(keptClients);
        cluster.startAlone();
        gate = new LoopContexts(
                connections, limits, new NodeAccess(hooks, counters, connections, this::subscriptionsOf));
        feeds = new Feeds(nodeId, loops, gate, cluster);
        keptRetained = new KeptRetained(retained);
        KeptInboxes inboxes = new KeptInboxes(nodeDelivery, loops, registry, keptClients::sessionOf);
        keptClients.whenMoved(() -> {
            inboxes.moved();
            feeds.poke();
            broadcast.moved();
        });
        keeper = new Keeper(
                List.of(
                        keptClients,
                        new KeptInboxCopies(cluster.copies(), cluster::keepCopiesHere, cluster::isMember),
                        inboxes,
                        keptRetained,
                        new KeptDelayed(delayed)),
                passage);
        connections.forEach(LoopConnections::start);
        loops.get(0).schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
        loops.get(0).schedule(this::sample, SAMPLE_SECONDS, TimeUnit.SECONDS);
    }

    private long epochNow(String clientId, long before) {
        Session session = registry.get(clientId);
        if (session == null) {
            return LogSwitch.NO_EPOCH;
        }
        return session.previousEpoch() == before || session.epoch() == before ? session.epoch() : LogSwitch.NO_EPOCH;
    }

    /** A session of a client that another node had; its loop depends on nothing but its id. */
    private Session shell(String clientId) {
        return new Session(clientId, contexts.get(Math.floorMod(clientId.hashCode(), contexts.size())), 0);
    }

    /** A session of another node may have left its will to this one. */
    private KeptWills willsOf(String clientId) {
        Session session = registry.get(clientId);
        return new KeptWills(new SessionWills(session == null ? shell(clientId) : session), keptClients, passage);
    }

    private void sample() {
        if (!closed) {
            stats.sample();
            if (memory.isTight()) {
                SessionViews.shed(registry.all());
            }
            loops.get(0).schedule(this::sample, SAMPLE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void sweep() {
        if (!closed) {
            retained.sweep(System.currentTimeMillis());
            keptClients.alive(System.currentTimeMillis());
            loops.get(0).schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Retains and routes a message on the first loop, where the caller must be. */
    Routed route(Message message) {
        return contexts.get(0).route(message, 0);
    }

    private void publishDelayed(Message message, Runnable dropRecord, Runnable whenAccepted) {
        // any number of later ones may have overtaken it
        Message alone = MessageNumbers.isOnce(message)
                ? message.withNumber(MessageNumbers.inOwnRow(message.number()))
                : message;
        Ticket ticket = contexts.get(0).routeKept(alone, dropRecord).ticket();
        if (ticket == null) {
            whenAccepted.run();
        } else {
            ticket.whenDone(whenAccepted);
        }
    }

    LoopContext systemContext() {
        return contexts.get(0);
    }

    /** The loop on which messages of the broker itself are routed. */
    SessionLoop systemLoop() {
        return loops.get(0);
    }

    CompletionStage<List<RouteView>> subscriptionsOf(String clientId) {
        return cluster.read(state -> Views.subscriptions(state, clientId));
    }

    SessionServices services() {
        return services;
    }

    LoopContexts gate() {
        return gate;
    }

    /** How many tasks wait for the loops. */
    long waitingTasks() {
        return NettyLoops.waiting(loops);
    }

    SessionRegistry registry() {
        return registry;
    }

    Counters counters() {
        return counters;
    }

    ShownCounters shownCounters() {
        return shownCounters;
    }

    Stats stats() {
        return stats;
    }

    Hooks hooks() {
        return hooks;
    }

    Events events() {
        return events;
    }

    Cluster cluster() {
        return cluster;
    }

    RoutingTable routing() {
        return routing.current();
    }

    RetainedMessages retained() {
        return retained;
    }

    /** The broker's own store of retained messages. */
    KeptRetained keptRetained() {
        return keptRetained;
    }

    /** What this node keeps over its restart. */
    Keeper keeper() {
        return keeper;
    }

    BroadcastNode broadcast() {
        return broadcast;
    }

    Feeds feeds() {
        return feeds;
    }

    MemoryBudget memory() {
        return memory;
    }

    DelayedMessages delayed() {
        return delayed;
    }

    Backlog backlog() {
        return nodeDelivery.backlog();
    }

    NodeDelivery nodeDelivery() {
        return nodeDelivery;
    }

    ConnectLimits limits() {
        return limits;
    }

    /** Refuses new clients, tells the connected ones that the server is shutting down, and waits until they are closed. */
    @Override
    public void close() {
        closed = true;
        hooks.whenAccessChanges(() -> {});
        closeClients(ReasonCode.SERVER_SHUTTING_DOWN);
        connections.forEach(LoopConnections::stop);
        broadcast.close();
        cluster.close();
        events.close();
    }

    /** Disconnects everybody and waits until they are told; at a shutdown nobody else is let in. */
    void closeClients(ReasonCode reason) {
        if (reason == ReasonCode.SERVER_SHUTTING_DOWN) {
            limits.shutDown();
        }
        onAllLoops((each, done) -> LoopDisconnector.closeAll(each, reason, done), "told of the shutdown");
    }

    private void finishClients() {
        limits.shutDown();
        onAllLoops(LoopDisconnector::finishAll, "brought to an end");
    }

    private void holdClients(boolean held) {
        onAllLoops((each, done) -> ReadingHold.set(each, held, done), held ? "held" : "released");
    }

    private void onAllLoops(BiConsumer<LoopConnections, Runnable> action, String what) {
        CountDownLatch left = new CountDownLatch(connections.size());
        connections.forEach(each -> action.accept(each, left::countDown));
        try {
            if (!left.await(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("not all clients could be {} within {} s", what, CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
