package org.rmqtt.core.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.client.ClientControl;
import org.rmqtt.core.cluster.failover.InboxInstaller;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.failover.RejoinBarrier;
import org.rmqtt.core.cluster.failover.ReplicaManager;
import org.rmqtt.core.cluster.failover.ReplicationHandler;
import org.rmqtt.core.cluster.failover.SessionLosses;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.peer.RetainedCopies;
import org.rmqtt.core.cluster.replication.BackfillServer;
import org.rmqtt.core.cluster.replication.ReplicaJournal;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.core.node.Operations;
import org.rmqtt.core.node.StandaloneLog;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's {@link Membership}: it exchanges the log behind the running broker as a cluster's log comes and goes. Everything that
 * changes the membership is one of the {@link Operations}, except that the applier expels a node that was declared down.
 */
public final class Cluster implements StandaloneLog.Host, MembershipView, StateReader, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final long RETRY_MILLIS = 1000;

    private static final long DRAIN_MILLIS = 15_000;
    private static final long FINISH_MILLIS = 3000;
    private static final long MARK_MILLIS = 5000;

    private final ClusterClock env;
    private final SessionServices services;
    private final ClientControl clients;
    private final PublisherHold publishers;
    private final LocalNode node;
    private final Operations operations;
    private final ScheduledExecutorService thread;
    private final StandaloneLog standalone;
    private final StateReplica replica;
    private final MemberState state;
    private final NodeZone zone;
    private final Finalizer finalizer;
    private final PeerHub hub;
    private final Liveness liveness;
    private final ReplicaManager replicas;
    private final InboxInstaller inboxes;
    private final Witnesses witnesses;
    private final UnreplicatedData unreplicated;
    private final DiskReports diskReports;
    private final Withdrawal withdrawal;
    private final DiskMonitor disks;
    private final QueueConflicts conflicts;
    private final FoundingBarrier founding;
    private final MemberReadiness readiness;
    private final ClusterReport report;
    private final ClusterGauges gauges;
    private final HeartbeatSender sender;
    private final Heartbeat heartbeat;
    private final JoinHeartbeat joinHeartbeat;
    private final NodeRegistration registration;
    private final RejoinBarrier rejoinBarrier;
    private final LeaveSteps steps;
    private final ClientDrain clientDrain;
    private final UnconfirmedDisconnects disconnects;
    private final LogSuspension suspension;
    private final StateSwitch stateSwitch;

    /**
     * A node that is standalone and has no log yet: {@link #startAlone} gives it one.
     *
     * @param homes chooses the loop of a session that arrives without a connection
     */
    public Cluster(
            ClusterClock env,
            long id,
            LocalNode node,
            List<SessionLoop> loops,
            SessionServices services,
            Routing routing,
            NodeDelivery delivery,
            ObligationRunner obligations,
            Counters counters,
            Function<String, LoopContext> homes,
            ClientControl clients) {
        this.env = env;
        this.node = node;
        this.services = services;
        this.clients = clients;
        publishers = new PublisherHold(env, clients::hold);
        SessionRegistry registry = services.registry();
        LogSwitch log = services.log();
        operations = node.operations();
        thread = operations.thread();
        standalone = node.standalone();
        replica = new StateReplica(env);
        state = new MemberState(replica);
        zone = new NodeZone(replica);
        finalizer = new Finalizer(id, env, thread, replica, state::membership, state::logStatus);

        // peers and replicas
        hub = new PeerHub(routing, delivery, loops, counters);
        hub.followState(replica::applied, replica::isRewound);
        rejoinBarrier = new RejoinBarrier(hub);
        liveness = new Liveness(id, hub);
        RetainedSync retained = new RetainedSync(services.retained(), hub, loops.get(0), env::nanoTime);
        SessionLosses losses = new SessionLosses(env, log, counters, registry.drops());
        replicas = new ReplicaManager(id, loops, delivery, services, replica, hub, losses, thread);
        inboxes = new InboxInstaller(new InboxMover(replicas, registry, homes), replicas, registry);
        witnesses = new Witnesses(env, replicas.stored().identity());
        unreplicated = new UnreplicatedData(id, state, hub, retained, services.delayed());
        CapacityMonitor capacity = new CapacityMonitor(loops.get(0), hub, replicas);

        // disks and status
        diskReports = new DiskReports(env, replica, hub, replicas, this::isServingWithin);
        withdrawal = new Withdrawal(id, clients, state, diskReports, hub, replica);
        disks = new DiskMonitor(thread, delivery.journal(), state, diskReports, withdrawal);
        conflicts = new QueueConflicts(id, registry, replica, replicas, operations);
        CommitProbe probe = new CommitProbe(env, replica, log);
        ReplicaHealth health = new ReplicaHealth(env, state, replica, hub);
        founding = new FoundingBarrier(id, state, replica);
        readiness = new MemberReadiness(thread, state, retained, withdrawal, conflicts, probe, founding);
        report =
                new ClusterReport(id, state, readiness, health, unreplicated, founding, finalizer, zone, replicas, hub);
        gauges = new ClusterGauges(state, replica, hub, disks, replicas, losses, health);

        // heartbeats
        Isolation isolation = new Isolation(env, state, publishers);
        replica.beforeEntry(isolation::check);
        StateBudget memory = delivery.on(loops.get(0)).memory().budget().state();
        sender = new HeartbeatSender(
                state,
                replica,
                liveness,
                memory,
                List.of(
                        witnesses::describe,
                        retained::describe,
                        finalizer::describe,
                        unreplicated::describe,
                        founding::describe));
        heartbeat = new Heartbeat(
                thread,
                state,
                new FailureDetector(env, state, replica, liveness, isolation, new LoopProbe(loops), sender),
                duties(capacity, health, probe));

        // joining and leaving
        joinHeartbeat = new JoinHeartbeat(env, liveness);
        registration = new NodeRegistration(
                env, id, operations, replica, witnesses, replicas.stored().identity(), finalizer, zone);
        steps = new LeaveSteps(env, loops, operations, state, hub);
        clientDrain = new ClientDrain(clients, operations, hub, steps);
        suspension = new LogSuspension(
                env, id, log, operations, state, replica, replicas.scheduler(), liveness, sender, readiness, steps);
        disconnects = new UnconfirmedDisconnects(id, node.presence(), hub::hears);
        Expulsion expulsion = new Expulsion(state, replica, node.reaper(), log, publishers, this::rejoin);
        SharedStateInstaller installer = new SharedStateInstaller(
                services, node, routing, obligations, state, replica, hub, inboxes, liveness, disconnects, expulsion);
        stateSwitch = new StateSwitch(
                env,
                services,
                counters,
                standalone,
                state,
                replica,
                hub,
                installer,
                inboxes,
                retained,
                capacity,
                conflicts,
                clientDrain);

        services.cluster().followLog(hub::applied, hub.reports()::isAppliedEverywhere, isolation::catchUp);
        services.cluster().setInboxes(standalone);
        services.cluster().checkRoutesWith(this::hasAllRoutes);
        listenToPeers(retained, capacity, counters);
    }

    private List<Heartbeat.Duty> duties(CapacityMonitor capacity, ReplicaHealth health, CommitProbe probe) {
        Reconciler reconciler = new Reconciler(env, services.registry(), services.cluster(), services.log());
        SessionHandover handover =
                new SessionHandover(replicas.journal(), services.registry(), services.log(), replica, hub);
        return List.of(
                new ReplicaMaintenance(state, hub, replicas, capacity, handover, services.delayed()),
                health,
                (member, log, status) -> probe.check(member, log),
                (member, log, status) -> finalizer.checkMember(status),
                (member, log, status) -> zone.announce(member),
                new QuorumWatch(env, state, clients::disconnect),
                (member, log, status) -> reconciler.reconcile(replica, member));
    }

    private void listenToPeers(RetainedSync retained, CapacityMonitor capacity, Counters counters) {
        BackfillServer backfills = new BackfillServer(replicas.ownNode(), replicas.store());
        RetainedCopies copies = new RetainedCopies(services.retained(), counters);
        hub.start(
                new PeerDispatcher(
                        () -> state.membership() instanceof Membership.HandingOver leaving ? leaving.barrier() : null,
                        rejoinBarrier,
                        replicas,
                        new ReplicationHandler(replicas, backfills, hub, services.registry()),
                        retained,
                        copies,
                        liveness,
                        witnesses,
                        unreplicated,
                        capacity,
                        finalizer,
                        founding,
                        disconnects,
                        replica,
                        counters),
                message -> copies.current(message.topic(), message));
    }

    /** The state machine for the log. */
    public StateReplica stateMachine() {
        return replica;
    }

    /** Whether another node is a member that has brought its sessions; any thread. */
    public boolean hasJoined(long node) {
        return hub.peer(node) != null && liveness.hasSpoken(node);
    }

    /** Begins with a log of this node only. */
    public void startAlone() {
        standalone.start(this, inboxes);
        disks.scheduleSample();
    }

    /** Sets where the node remembers its membership; before {@link #begin}. */
    public void useMarks(MembershipMarks marks) {
        state.useMarks(marks);
    }

    /** The node is about to open its listeners. A member that has not rejoined refuses clients, even without its plug-in. */
    public void begin() {
        if (belongsToCluster() && state.membership() instanceof Membership.Standalone) {
            waitForCluster(true);
            LOG.warn("This node is a member of a Raft cluster, and has not rejoined it: {}", readiness.trouble());
        }
    }

    /** Whether the node has joined a cluster, and no operator has made it standalone since; any thread. */
    public boolean belongsToCluster() {
        return state.belongsToCluster();
    }

    /** False while other nodes may have subscribers that this one cannot learn of. */
    private boolean hasAllRoutes() {
        return !state.isSuspended() && !founding.isClosed();
    }

    /** Why a new cluster admits no clients yet; empty if it does. Any thread. */
    public String foundingTrouble() {
        return founding.trouble();
    }

    /** What watches the disks of this node. */
    public DiskMonitor disks() {
        return disks;
    }

    /** Whether this node serves no clients because of its disk; any thread. */
    public boolean isWithdrawn() {
        return !withdrawal.isServing();
    }

    private boolean isServingWithin(long diskLatencyMillis) {
        return state.member() != null && !isWithdrawn() && disks.latencyMillis() <= diskLatencyMillis;
    }

    @Override
    public Command.NodeUp nodeUp(long instance, long store) {
        return registration.command(instance, store);
    }

    /** The zone of this node. */
    public NodeZone zone() {
        return zone;
    }

    /** What finalizes an update. */
    public Finalizer finalizer() {
        return finalizer;
    }

    /** Changes the settings; any thread. */
    public void configure(ClusterSettings newSettings) {
        state.configure(newSettings);
        hub.configure(newSettings.peers());
        services.cluster()
                .configure(
                        newSettings.subscribeAckAll(),
                        newSettings.handoverLimit().toMillis());
    }

    /** The log is about to be {@linkplain #unsetLog unset}: until the node joins again, it says that it has left its cluster. */
    public void announceLeave(boolean drain) {
        if (!drain) {
            state.setBelongsToCluster(false);
        }
        state.transition(Membership::stopped);
    }

    @Override
    public boolean acknowledgesForCluster() {
        Membership now = state.membership();
        return (now.isInCluster() || now.isLeaving()) && (!now.hasLeft() || belongsToCluster());
    }

    // ---- services come and go

    /** A network is there, or none any more. */
    public void setNetwork(PeerNetwork network) {
        hub.use(network);
        witnesses.use(network);
        joinHeartbeat.use(network);
        diskReports.use(network);
    }

    /** Answers the clock measurements of a broadcast cluster, whose nodes send no heartbeats. */
    public void shareClock(PeerNetwork network) {
        witnesses.answerOn(network);
    }

    /** Synchronizes the broker's time with a node of a broadcast cluster. Call it once a second. Earlier releases give false. */
    public CompletableFuture<Boolean> measureClock(PeerNetwork network, long node) {
        return witnesses.measure(network, node);
    }

    /** A log is there that has caught up: this node joins, or goes on in the place that it has kept. */
    public void setLog(CommandLog newLog) {
        CommandLog before = state.useLog(newLog);
        operations.submit(() -> {
            if (before instanceof AbsentLog && state.log() == newLog) {
                suspension.resume(newLog);
            }
            return join(newLog);
        });
    }

    /**
     * The log is about to go, and another one is to come for the same cluster: this node keeps its place.
     *
     * @return what stands for the log until then, to be {@linkplain #unsetLog unset} if none comes; null if the node has no place
     */
    public CommandLog suspendLog(CommandLog oldLog) {
        return state.log() == oldLog && isMember() ? suspension.suspend(oldLog) : null;
    }

    /**
     * The log is about to go: this node leaves, within five seconds, or fifteen if it drains, and goes on alone.
     *
     * @param drain clients are disconnected, all sessions are handed over, and new clients are refused until the node joins again
     */
    public void unsetLog(CommandLog oldLog, boolean drain) {
        if (state.log() != oldLog) {
            return;
        }
        steps.await(() -> leave(drain), drain ? DRAIN_MILLIS : LeaveSteps.LEAVE_MILLIS);
        state.useLog(null);
        state.setSuspended(false);
        replicas.scheduler().setPaused(false);
        sender.resume();
    }

    /** The process is about to end, and its listeners are still open: what clients have under way is answered first. */
    public void finish() {
        clientDrain.makeFinal();

        if (state.member() != null) {
            steps.await(clientDrain::finish, FINISH_MILLIS);
        }
    }

    private CompletableFuture<Void> join(CommandLog newLog) {
        if (state.log() != newLog || state.member() != null) {
            return Operations.DONE;
        }
        if (!withdrawal.mayJoin()) {
            return retryJoin(newLog);
        }
        if (!isMember() && replicas.journal().awaitsRecovery()) {
            // the cluster would take this node for one with an empty disk
            return joinLater(newLog);
        }
        return isMember()
                ? attemptJoin(newLog)
                : conflicts
                        .check()
                        .thenComposeAsync(isClear -> isClear ? joinFromStandalone(newLog) : joinLater(newLog), thread);
    }

    private CompletableFuture<Void> joinFromStandalone(CommandLog newLog) {
        return operations.then(operations.within(founding.beforeJoin(), MARK_MILLIS), () -> attemptJoin(newLog));
    }

    private void rejoin(PublisherHold.Hold hold) {
        CommandLog current = state.log();
        long limitMillis = state.settings().nodeDownTimeout().toMillis();
        operations.submit(() -> operations.then(operations.within(hold.inEffect(), limitMillis), () -> join(current)));
    }

    private CompletableFuture<Void> attemptJoin(CommandLog newLog) {
        Membership before = state.transition(now -> now.isInCluster() ? now : new Membership.Joining(now));
        List<Imports.Session> returning = before instanceof Membership.Expelled expelled ? expelled.returning() : null;
        services.log().close();
        return new JoinOperation(
                        publishers, node, state, replica, registration, joinHeartbeat, hub, rejoinBarrier, stateSwitch)
                .run(
                        returning != null,
                        self -> new SessionImport(
                                env, services.registry(), replica, inboxes, conflicts, self, node, returning))
                .thenComposeAsync(isMember -> isMember ? joined(newLog) : retryJoin(newLog), thread);
    }

    private CompletableFuture<Void> joined(CommandLog newLog) {
        state.setBelongsToCluster(true);
        NodeRef ref = state.member();
        if (ref != null) {
            state.setSuspended(false);
            heartbeat.start(ref);
        }
        // the inboxes get their new marks before the records of their standalone sessions are dropped
        return standalone
                .flushLoops()
                .thenRunAsync(
                        () -> {
                            standalone.dropPersisted();
                            if (ref != null) {
                                readiness.await(newLog, ref);
                            }
                        },
                        thread);
    }

    private CompletableFuture<Void> retryJoin(CommandLog newLog) {
        state.transition(now -> now instanceof Membership.Joining joining ? joining.fallback() : now);
        openGate();
        return joinLater(newLog);
    }

    private CompletableFuture<Void> joinLater(CommandLog newLog) {
        thread.schedule(() -> operations.submit(() -> join(newLog)), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        return Operations.DONE;
    }

    /** A node that has lost its place in the cluster, or is to have one from its start, refuses new clients. */
    @Override
    public void openGate() {
        if (state.membership() instanceof Membership.Standalone) {
            standalone.open();
        } else {
            services.log().open(RefusingLog.INSTANCE, services.log().node());
        }
    }

    /**
     * The node has been started as a member of a cluster that is not there yet: until it is, clients are refused.
     *
     * @param waits false when the plug-in has been stopped, so that the node is to go on alone
     */
    public void waitForCluster(boolean waits) {
        Membership before = state.transition(now -> now.waiting(waits));
        CompletableFuture<Void> done = operations.submit(() -> {
            if (waits && state.membership() instanceof Membership.Waiting) {
                LOG.warn("The cluster is not available yet; refusing clients until it is");
                return standalone.seal().thenRunAsync(this::openGate, thread);
            }
            if (before instanceof Membership.Waiting && state.membership() instanceof Membership.Standalone) {
                state.setBelongsToCluster(false);
                services.log().close();
                openGate();
                LOG.info("Accepting clients in standalone mode");
            }
            return Operations.DONE;
        });
        if (waits) {
            // the caller opens the listeners next; an attempt to join that takes longer also holds clients back
            env.await(done, RETRY_MILLIS);
        }
    }

    private CompletableFuture<Void> leave(boolean drain) {
        if (!state.membership().isInCluster()) {
            return Operations.DONE;
        }
        state.setBelongsToCluster(drain);
        Membership before = state.transition(Membership.Leaving::new);
        services.cluster().setEverywhere(ClusterSide.Everywhere.HERE);
        if (!(before instanceof Membership.Expelled expelled)) {
            return new LeaveOperation(
                            env,
                            services.log(),
                            publishers,
                            operations,
                            state,
                            replica,
                            hub,
                            replicas.scheduler(),
                            unreplicated,
                            sender,
                            clientDrain,
                            steps,
                            stateSwitch)
                    .run(before.incarnation().orElseThrow(), drain);
        }
        services.log().close();
        CompletableFuture<Void> closed = drain ? clients.disconnect(ReasonCode.SERVER_SHUTTING_DOWN) : Operations.DONE;
        return operations
                .within(closed, FINISH_MILLIS)
                .thenRunAsync(
                        () -> stateSwitch.becomeStandalone(drain ? List.of() : expelled.returning(), true), thread);
    }

    @Override
    public <T> CompletionStage<T> read(Function<BrokerState, T> reader) {
        CompletableFuture<T> read = new CompletableFuture<>();
        Membership now = state.membership();
        if (now.isInCluster() || now.isLeaving()) {
            thread.execute(() -> read.complete(replica.with(reader)));
        } else {
            standalone.read(current -> read.complete(reader.apply(current)));
        }
        return read;
    }

    /** The subscriptions of a client. Each CONNECT may ask, so a new client id does not wait for the cluster's thread and the applier. */
    public CompletionStage<List<RouteView>> subscriptionsOf(String clientId) {
        return isMember() && replica.client(clientId) == null
                ? CompletableFuture.completedFuture(List.of())
                : read(current -> Views.subscriptions(current, clientId));
    }

    /** The cluster as this node sees it. */
    public CompletionStage<ClusterView> view() {
        return read(report::view);
    }

    /** Which zones the cluster could lose now. */
    public CompletionStage<ZoneReport> zones() {
        return read(report::zones);
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    public void explainMissingLog(Supplier<String> text) {
        readiness.explainedBy(text);
    }

    @Override
    public boolean isMember() {
        return state.membership().isInCluster();
    }

    @Override
    public boolean isLeaving() {
        return state.membership().isLeaving();
    }

    /** Whether this node is a member or standalone, and not in transition; any thread. */
    public boolean isSettled() {
        Membership now = state.membership();
        return (now instanceof Membership.Member && !isWithdrawn() && hasAllRoutes())
                || now instanceof Membership.Standalone;
    }

    /** Whether this node waits for its cluster, or is joining it; any thread. */
    public boolean isJoining() {
        Membership now = state.membership();
        return now instanceof Membership.Waiting || now instanceof Membership.Joining;
    }

    @Override
    public Set<Long> members() {
        return state.members();
    }

    @Override
    public PeerLimit peerLimit() {
        return liveness.peerLimit();
    }

    @Override
    public Collection<NodeRef> peers() {
        return hub.peers();
    }

    /** The copies of inboxes that this node keeps for others. */
    public ReplicaJournal replicas() {
        return replicas.stored();
    }

    /** The way to the other nodes. */
    public PeerHub hub() {
        return hub;
    }

    /** Metrics for operators. */
    public Map<String, Long> gauges() {
        return gauges.read();
    }

    @Override
    public void close() {
        hub.close();
    }
}
