package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.broadcast.BroadcastNode;
import org.rmqtt.core.broadcast.OwnNode;
import org.rmqtt.core.client.ClientControl;
import org.rmqtt.core.client.ConnectLimits;
import org.rmqtt.core.client.LoopConnections;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.client.LoopDisconnector;
import org.rmqtt.core.client.NodeAccess;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.cluster.peer.RetainedCopies;
import org.rmqtt.core.delivery.Backlog;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.DelayedPacer;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.feed.Feeds;
import org.rmqtt.core.feed.NodeLinkQueues;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.throttle.ThrottleLog;
import org.rmqtt.core.limits.throttle.ThrottledClients;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.metrics.ShownCounters;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.NodeParts;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.recovery.EndedSessions;
import org.rmqtt.core.recovery.JournalBinding;
import org.rmqtt.core.recovery.PersistentClients;
import org.rmqtt.core.recovery.PersistentDelayed;
import org.rmqtt.core.recovery.PersistentInboxes;
import org.rmqtt.core.recovery.PersistentRetained;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.ConnectionNumbers;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.core.session.SessionViews;
import org.rmqtt.core.session.SessionWills;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All parts of the broker of one node, put together. */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final long SWEEP_SECONDS = 10;
    private static final long SAMPLE_SECONDS = 5;
    private static final long CLOSE_SECONDS = 5;

    private final ClusterClock env;
    private final ClockCheckpoints checkpoints;
    private final List<SessionLoop> loops;
    private final Counters counters;
    private final ShownCounters shownCounters;
    private final Stats stats;
    private final ThrottleLog throttleLog;
    private final Hooks hooks;
    private final Events events;
    private final Routing routing;
    private final SessionRegistry registry = new SessionRegistry();
    private final MemoryBudget memory;
    private final RetainedMessages retained;
    private final ConnectLimits limits = new ConnectLimits();
    private final OperatorWrites operatorWrites = new OperatorWrites(this, limits::isShuttingDown);
    private final NodeDelivery nodeDelivery;
    private final DelayedMessages delayed;
    private final DelayedPacer delayedPacer;
    private final LocalNode node;
    private final Cluster cluster;
    private final SessionServices services;
    private final List<LoopContext> contexts = new ArrayList<>();
    private final List<LoopConnections> connections = new ArrayList<>();
    private final ClientControl clients;
    private final LoopContexts gate;
    private final PersistentClients keptClients;
    private final PersistentRetained keptRetained;
    private final JournalBinding keeper;
    private final Feeds feeds;
    private final NodeLinkQueues linkQueues;
    private final ObligationRunner obligations;

    /** The version of the authorizers for which the pending wills were last reviewed; confined to the first loop. */
    private int reviewedAuthorizers;

    private final BroadcastNode broadcast;
    private final Passage passage = new Passage();
    private final StateMeter stateMeter = new StateMeter(this);
    private final SpaceMonitor space;
    private final SpaceAlarms spaceAlarms;
    private final SessionEviction eviction;
    private volatile boolean hasBegun;
    private volatile boolean closed;

    /** A standalone node without a journal. */
    public Broker(Environment machine, long nodeId, SessionLoops sessionLoops, TopicIndexes indexes) {
        this(new ClusterClock(machine), nodeId, sessionLoops, indexes);
    }

    /** The same with a clock that may continue the time of an earlier process. */
    public Broker(ClusterClock clock, long nodeId, SessionLoops sessionLoops, TopicIndexes indexes) {
        env = clock;
        checkpoints = new ClockCheckpoints(env);
        memory = new MemoryBudget(env, MemoryBudget.heapShare(env, MemoryBudget.DEFAULT_PERCENT));
        retained = new RetainedMessages(env, memory, indexes);
        stats = new Stats(this);
        loops = sessionLoops.all();
        counters = new Counters(env, loops.size());
        shownCounters = new ShownCounters(counters);
        ThrottledClients throttled = new ThrottledClients(env);
        throttleLog = new ThrottleLog(env, throttled);
        hooks = new Hooks(env, counters);
        events = new Events(env, counters, hooks, memory);
        memory.notices().countIn(counters);
        retained.incidents().countIn(counters);
        routing = new Routing(new RoutingTable(nodeId, loops.size(), registry::get, indexes));
        nodeDelivery = new NodeDelivery(env, loops, routing, memory);
        nodeDelivery.setOverride(new PluginStrategies(hooks));
        delayedPacer = new DelayedPacer(nodeDelivery.on(loops.get(0)));
        delayed = new DelayedMessages(env, loops.get(0), delayedPacer, this::publishDelayed, memory, passage);
        delayed.onExpired(this::recordExpired);
        LogSwitch log =
                new LogSwitch(env, this::epochNow, () -> counters.add(Counter.COMMAND_BUSY), counters.commitLatency());
        ClusterSide side = new ClusterSide(env);
        OpenWills wills = new OpenWills(memory);
        Presence presence = new Presence(env, nodeId, events, registry);
        services = new SessionServices(
                env, log, registry, hooks, events, retained, delayed, side, wills, throttled, presence);
        obligations = new ObligationRunner(env, nodeId, wills);
        obligations.start(log, this::willsOf);
        obligations.exemptFromExpiry(
                id -> NodeLinkQueues.outlivesExpiry(id, routing.current().client(id)));
        for (SessionLoop loop : loops) {
            LoopDelivery delivery = nodeDelivery.on(loop);
            delivery.setRetained(retained);
            LoopContext context = new LoopContext(services, loop, delivery, counters.page(loop.index()));
            contexts.add(context);
            connections.add(new LoopConnections(context));
        }
        clients = new ClientControl(connections, limits, () -> closed);
        Function<String, Session> shells = clientId -> new Session(clientId, homeOf(clientId), 0);
        node = new LocalNode(
                new NodeParts(env, nodeId, loops, log, routing, registry, shells, obligations, counters, presence));
        cluster = new Cluster(
                env,
                nodeId,
                node,
                loops,
                services,
                routing,
                nodeDelivery,
                obligations,
                counters,
                this::homeOf,
                clients);
        RetainedCopies copies = new RetainedCopies(retained, counters);
        ScheduledExecutorService thread = env.newExecutor("rmqtt-broadcast", 1);
        OwnNode host = new OwnNode(nodeId, loops, services, nodeDelivery, cluster, counters, copies, shells, thread);
        broadcast = new BroadcastNode(env, host, routing, node.standalone(), this::gate);
        keptClients = new PersistentClients(env, node.standalone());
        node.standalone().persistWith(keptClients);
        env.findSessionsWith(keptClients::hasClients);
        cluster.finalizer().waitForPeersWith(broadcast::finalizationObstacle);
        side.setGate(this::clusterRefusal);
        cluster.startAlone();
        gate = new LoopContexts(
                connections, limits, new NodeAccess(env, hooks, counters, connections, this::subscriptionsOf));
        feeds = new Feeds(env, nodeId, loops, gate, routing, cluster, cluster);
        linkQueues = new NodeLinkQueues(feeds, cluster, contexts.get(0));
        delayed.replicateTo(feeds.delayed());
        keptRetained = new PersistentRetained(retained);
        EndedSessions ended = new EndedSessions(contexts.get(0).clientEvents().drops()::droppedByRecovery);
        keptClients.reportEndedTo(ended);
        PersistentInboxes inboxes =
                new PersistentInboxes(nodeDelivery, loops, registry, keptClients::sessionOf, cluster.replicas(), ended);
        keptClients.whenMoved(() -> {
            inboxes.persistAll();
            feeds.poke();
            broadcast.moved();
        });
        keeper = new JournalBinding(
                env, List.of(keptClients, inboxes, keptRetained, new PersistentDelayed(env, delayed)), passage);

        registry.handovers()
                .start(
                        contexts,
                        passage,
                        () -> !closed && !isShuttingDown() && !keeper.isRecovering() && cluster.isSettled());
        cluster.stateMachine().measureSnapshotsIn(keeper.storeSize());
        memory.state().measureWith(stateMeter);
        limits.findWithdrawalWith(cluster::isWithdrawn);
        space = new SpaceMonitor(this);
        memory.setSpace(space);
        spaceAlarms = new SpaceAlarms(this, space);
        eviction = new SessionEviction(this);
        limits.findSessionsWith(clientId -> routing.current().hasClient(clientId));
        loops.get(0).schedule(this::measureState, 1, TimeUnit.SECONDS);
        connections.forEach(LoopConnections::start);
        loops.get(0).schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
        loops.get(0).schedule(this::sample, SAMPLE_SECONDS, TimeUnit.SECONDS);
    }

    private String clusterRefusal(boolean isSessionUnknown) {
        String founding = cluster.foundingTrouble();
        return founding.isEmpty() && isSessionUnknown ? broadcast.unknownSessionRefusal() : founding;
    }

    private long epochNow(String clientId, long before) {
        Session session = registry.get(clientId);
        if (session == null) {
            return LogSwitch.NO_EPOCH;
        }
        return session.previousEpoch() == before || session.epoch() == before ? session.epoch() : LogSwitch.NO_EPOCH;
    }

    /** The loop of a session that comes without a connection depends only on its client id. */
    private LoopContext homeOf(String clientId) {
        return contexts.get(Math.floorMod(clientId.hashCode(), contexts.size()));
    }

    NodeLinkQueues linkQueues() {
        return linkQueues;
    }

    /** A session of another node may have left its will to this one. */
    private PersistentWills willsOf(String clientId) {
        Session session = registry.get(clientId);
        return new PersistentWills(
                new SessionWills(session == null ? new Session(clientId, homeOf(clientId), 0) : session),
                keptClients,
                passage);
    }

    private void sample() {
        if (!closed) {
            stats.sample();
            throttleLog.poll();
            if (memory.isTight()) {
                SessionViews.shed(registry.all());
            }
            loops.get(0).schedule(this::sample, SAMPLE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void reviewWills() {
        int version = hooks.authorizers().version();
        if (version != reviewedAuthorizers) {
            reviewedAuthorizers = version;
            obligations.reviewWills(loops.get(0));
        }
    }

    private void measureState() {
        if (!closed) {
            checkpoints.tick();
            stateMeter.sample();
            space.tick();
            eviction.tick();
            reviewWills();
            SessionViews.reviewLimits(
                    Stream.concat(routing().full().clients().stream(), routing().slow().clients().stream())
                            .map(registry::get)
                            .filter(Objects::nonNull)
                            .toList());
            loops.get(0).schedule(this::measureState, 1, TimeUnit.SECONDS);
        }
    }

    SpaceMonitor space() {
        return space;
    }

    SpaceAlarms spaceAlarms() {
        return spaceAlarms;
    }

    SessionEviction eviction() {
        return eviction;
    }

    StateMeter stateMeter() {
        return stateMeter;
    }

    /** Whether the node is still loading its journal, or the state of the cluster that it was started for. */
    boolean isStarting() {
        return !closed && (!hasBegun || keeper.isRecovering() || cluster.isJoining());
    }

    private void sweep() {
        if (!closed) {
            retained.sweep(env.currentTimeMillis());
            keptClients.alive(env.currentTimeMillis());
            loops.get(0).schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Retains and routes a message on the first loop, where the caller must be. */
    Routed route(Message message) {
        return contexts.get(0).route(message, 0);
    }

    private void publishDelayed(Message message, Runnable whenAccepted) {
        Message published = DelayedMessages.asPublished(message);
        // nothing has checked the space for a retained will or QoS 0 message
        boolean isAdmitted =
                message.qos() != QoS.AT_MOST_ONCE && message.origin().kind() != Origin.Kind.LASTWILL;
        Ticket ticket = (isAdmitted ? contexts.get(0).routeAdmitted(published) : route(published)).ticket();
        delayedPacer.routed();
        if (ticket == null) {
            whenAccepted.run();
        } else {
            ticket.whenDone(whenAccepted);
        }
    }

    private void recordExpired(Message message) {
        contexts.get(0).clientEvents().drops().delayedExpired(message);
    }

    OperatorWrites operatorWrites() {
        return operatorWrites;
    }

    boolean isOnLoop() {
        return loops.stream().anyMatch(SessionLoop::isInside);
    }

    LoopContext systemContext() {
        return contexts.get(0);
    }

    /** The loop on which messages of the broker itself are routed. */
    SessionLoop systemLoop() {
        return loops.get(0);
    }

    CompletionStage<List<RouteView>> subscriptionsOf(String clientId) {
        return cluster.subscriptionsOf(clientId);
    }

    Environment env() {
        return env;
    }

    /** Sets where the checkpoints of the broker's time go. The store must not block. */
    public void persistClockTo(Consumer<ClockCheckpoint> store) {
        checkpoints.use(store);
    }

    /** What plug-ins see of the broker. */
    public BrokerRuntime runtime() {
        return new NodeRuntime(this);
    }

    /** Everything that was persisted has been recovered: starts what needs that. */
    public void begin() {
        hasBegun = true;
        cluster.begin();
        cluster.finalizer().begin();
        broadcast.begin();
        feeds.begin();
    }

    SessionServices services() {
        return services;
    }

    /** The way in for connections. */
    public LoopContexts gate() {
        return gate;
    }

    /** How many tasks wait for the loops. */
    long waitingTasks() {
        return NettyLoops.waiting(loops);
    }

    /** The sessions of this node. */
    public SessionRegistry registry() {
        return registry;
    }

    /** What the node counts. */
    public Counters counters() {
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

    /** The listeners of events. */
    public Events events() {
        return events;
    }

    /** The source of the numbers in presence events. */
    public ConnectionNumbers connectionNumbers() {
        return services.presence().numbers();
    }

    /** The standalone state of the node. */
    public LocalNode node() {
        return node;
    }

    /** The membership of the node. */
    public Cluster cluster() {
        return cluster;
    }

    /** Which service the routing table gets its index from. */
    Routing routingTables() {
        return routing;
    }

    RoutingTable routing() {
        return routing.current();
    }

    RetainedMessages retained() {
        return retained;
    }

    /** The broker's own store of retained messages. */
    PersistentRetained keptRetained() {
        return keptRetained;
    }

    /** What this node keeps over its restart. */
    public JournalBinding journal() {
        return keeper;
    }

    /** The node as a member of a broadcast cluster. */
    public BroadcastNode broadcast() {
        return broadcast;
    }

    Feeds feeds() {
        return feeds;
    }

    /** The memory for messages. */
    public MemoryBudget memory() {
        return memory;
    }

    DelayedMessages delayed() {
        return delayed;
    }

    Backlog backlog() {
        return nodeDelivery.backlog();
    }

    /** The routers of all loops. */
    public NodeDelivery nodeDelivery() {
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
        events.drain();
        connections.forEach(LoopConnections::stop);
        broadcast.close();
        cluster.close();
        node.close();
        events.close();
        checkpoints.persist();
    }

    /**
     * The first step of a shutdown, while all plug-ins still run: disconnects the clients, and lets listeners report that. Bridges and
     * other internal sessions stay connected.
     */
    public void beginShutdown() {
        cluster.finish();
        limits.shutDown();
        CompletableFuture<Void> ended = Futures.forAll(connections, LoopDisconnector::closeExternal)
                // a session that ends with its connection does so when the log has applied that
                .thenCompose(told -> node.standalone().flush())
                .thenCompose(applied -> Futures.flush(loops));
        env.await(ended, TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
        events.drain();
    }

    boolean isShuttingDown() {
        return limits.isShuttingDown();
    }

    /** Disconnects everybody and waits until they are told; at a shutdown nobody else is let in. */
    public void closeClients(ReasonCode reason) {
        CompletableFuture<Void> told = clients.disconnect(reason);
        if (!env.await(told, TimeUnit.SECONDS.toMillis(CLOSE_SECONDS))) {
            LOG.warn("Shutdown has waited {} s for a session loop to disconnect its clients", CLOSE_SECONDS);
            // that loop still reads publishes, which need the journal
            env.join(told);
        }
        CompletableFuture<Void> applied = node.standalone().flush();
        if (!applied.isDone()) {
            // the disconnects and their wills need the journal too
            env.await(applied.thenCompose(done -> Futures.flush(loops)), TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
        }
    }
}
