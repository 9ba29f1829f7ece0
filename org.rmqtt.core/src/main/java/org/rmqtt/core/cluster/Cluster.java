package org.rmqtt.core.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.cluster.failover.RejoinBarrier;
import org.rmqtt.core.cluster.failover.SessionLosses;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.log.WillPublisher;
import org.rmqtt.core.memory.PeerLimit;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.core.node.Operations;
import org.rmqtt.core.node.RouteSweeper;
import org.rmqtt.core.node.StandaloneLog;
import org.rmqtt.core.node.StateInstaller;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.peer.MovedClient;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.peer.RetainedCopies;
import org.rmqtt.core.replication.ReplicaJournal;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.SessionReaper;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Zones;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's {@link Membership}: it exchanges the log behind the running broker as a cluster's log comes and goes. Everything that
 * changes the membership is one of the {@link Operations}, except that the applier expels a node that was declared down.
 */
public final class Cluster
        implements StateReplica.Watcher, StandaloneLog.Host, MembershipView, StateReader, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final long RETRY_MILLIS = 1000;

    private static final long DRAIN_MILLIS = 15_000;
    static final long LEAVE_MILLIS = 5000;
    private static final long FINISH_MILLIS = 3000;

    final ClusterParts parts;
    final StateReplica replica;
    final MemberState memberState;
    final PeerHub hub;
    final Liveness liveness;
    final RetainedSync retainedSync;
    final InboxMover inboxes;
    final Heartbeat heartbeat;
    final Witnesses witnesses;
    final RejoinBarrier rejoinBarrier;
    final ScheduledExecutorService thread;
    final Operations operations;
    final StandaloneLog standalone;
    final StateInstaller installer;
    final SessionReaper reaper;
    final SessionLosses losses;
    final JoinHeartbeat joinHeartbeat;
    final CommitProbe probe;
    final CapacityMonitor capacity;
    final NodeZone zone;
    final Finalizer finalizer;
    final MemberReadiness readiness;
    final ClusterReport report = new ClusterReport(this);
    final UnreplicatedData unreplicated;
    final QueueConflicts conflicts;
    final ClientDrain clientDrain = new ClientDrain(this);
    final DiskReports diskReports;
    final DiskWithdrawal withdrawal;
    private final DiskMonitor disks;
    private final LogSlot slot = new LogSlot(this);

    /** A node that is alone and has no log yet: {@link #startAlone} gives it one. */
    public Cluster(LocalNode node, ClusterParts parts) {
        this.parts = parts;
        Environment env = parts.env();
        this.thread = node.operations().thread();
        this.operations = node.operations();
        this.standalone = node.standalone();
        this.replica = new StateReplica(env);
        this.memberState = new MemberState(replica);
        this.zone = new NodeZone(replica);
        this.finalizer =
                new Finalizer(parts.nodeId(), env, thread, replica, memberState::membership, memberState::logStatus);
        this.hub = new PeerHub(parts.routing(), parts.nodeDelivery(), parts.loops(), parts.counters());
        hub.followState(replica::applied, replica::isRewound);
        this.rejoinBarrier = new RejoinBarrier(hub);
        this.liveness = new Liveness(parts.nodeId(), hub);
        this.retainedSync =
                new RetainedSync(parts.retained(), hub, parts.loops().get(0), env::nanoTime);
        this.reaper = node.reaper();
        this.losses = new SessionLosses(
                env, parts.log(), parts.counters(), parts.registry().drops());
        this.inboxes = new InboxMover(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.homes(),
                replica::client,
                replica::clients,
                parts.nodeDelivery(),
                hub,
                parts.log(),
                losses,
                replica::level,
                () -> new Zones(replica.zones()),
                thread);
        this.witnesses = new Witnesses(parts.env(), inboxes.kept().identity());
        this.installer = node.installer();
        this.heartbeat = new Heartbeat(this, new Reconciler(env, parts.registry(), parts.side(), parts.log()));
        this.joinHeartbeat = new JoinHeartbeat(env, liveness);
        this.capacity = new CapacityMonitor(parts, hub, inboxes);
        this.probe = new CommitProbe(env, replica, parts.log());
        this.unreplicated = new UnreplicatedData(parts.nodeId(), memberState, hub, retainedSync, parts.delayed());
        this.conflicts = new QueueConflicts(parts.nodeId(), parts.registry(), replica, inboxes, operations);
        this.diskReports = new DiskReports(parts, replica, hub, inboxes, this::isServingWithin);
        this.withdrawal = new DiskWithdrawal(parts, memberState, diskReports);
        this.disks = new DiskMonitor(thread, parts.nodeDelivery().journal(), memberState, diskReports, withdrawal);
        this.readiness = new MemberReadiness(thread, memberState, retainedSync, withdrawal, conflicts, probe);
        parts.side().followLog(hub::applied, hub.reports()::isAppliedEverywhere, heartbeat::catchUp);
        parts.side().setInboxes(standalone);
        RetainedCopies copies = new RetainedCopies(env, parts.retained(), parts.counters());
        hub.start(
                new PeerDispatcher(
                        () -> membership() instanceof Membership.HandingOver leaving ? leaving.barrier() : null,
                        rejoinBarrier,
                        inboxes,
                        retainedSync,
                        copies,
                        liveness,
                        witnesses,
                        unreplicated,
                        capacity,
                        finalizer,
                        replica,
                        parts.counters()),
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

    /** What watches the disks of this node. */
    public DiskMonitor disks() {
        return disks;
    }

    /** Whether this node serves no clients because of its disk; any thread. */
    public boolean isWithdrawn() {
        return !withdrawal.isServing();
    }

    private boolean isServingWithin(long diskLatencyMillis) {
        return member() != null && !isWithdrawn() && disks.latencyMillis() <= diskLatencyMillis;
    }

    @Override
    public Command.NodeUp nodeUp(long instance, long store) {
        return new Command.NodeUp(
                parts.nodeId(),
                instance,
                BrokerState.FIRST_LEVEL,
                BrokerState.LEVEL,
                parts.env().currentTimeMillis(),
                store,
                zone.name());
    }

    /** The zone of this node. */
    public NodeZone zone() {
        return zone;
    }

    /** What finalizes an update. */
    public Finalizer finalizer() {
        return finalizer;
    }

    /** Which zones the cluster could lose now. */
    public CompletionStage<ZoneReport> zones() {
        return read(state -> {
            if (member() == null) {
                return zone.name().isEmpty()
                        ? ZoneReport.NONE
                        : new ZoneReport(List.of(), "this node is not a member of a Raft cluster");
            } else if (zone.awaitsFinalization()) {
                return new ZoneReport(List.of(), NodeZone.NOT_FINALIZED);
            }
            return ZoneRisks.of(
                            state,
                            memberState.logStatus().map(LogStatus::members).orElse(List.of()),
                            inboxes.policy())
                    .report();
        });
    }

    /** Inside {@link StateReplica#with}. */
    private void installReplica(
            BrokerState state, NodeRef ref, List<Obligation> leftBehind, Optional<FormerPlaces> former) {
        parts.nodeDelivery().journal().setReplicated(true);
        List<MovedClient> moved = former.map(places -> places.movedBy(state)).orElse(null);
        // before sessions leave: what this node has not passed on goes to where they are now
        Runnable tellMoves = moved == null ? () -> {} : () -> hub.haveMoved(moved, state.nodes());
        Map<String, WillPublisher> wills = parts.obligations().publishersFor(state);
        RouteSweeper sweeper = new RouteSweeper(parts.routing(), this::runBetweenCommands, parts.env());
        observe(installer.install(
                state,
                inboxes,
                List.of(hub.early(), inboxes),
                List.of(inboxes.late(), reaper, new OwnFate(), liveness, hub, sweeper),
                tellMoves));
        sweeper.attach();
        inboxes.follow(state, ref);
        hub.join(ref, state.nodes());
        replica.joined();
        inboxes.joined();
        liveness.restart();
        // wills go to all nodes, so not before the loops know the way there
        parts.obligations().reset(state, leftBehind, wills);
    }

    /** The delay lets a waiting applier take the lock, which is not fair. */
    private void runBetweenCommands(Runnable task) {
        Runnable locked = () -> replica.with(state -> {
            task.run();
            return null;
        });
        thread.schedule(locked, 1, TimeUnit.MILLISECONDS);
    }

    // ---- the membership

    Membership membership() {
        return memberState.membership();
    }

    /** The last step of joining; inside {@link StateReplica#with}. */
    void becomeMember(BrokerState state, NodeRef ref, List<Obligation> leftBehind) {
        Membership before = memberState.transition(now -> new Membership.Member(ref, false));
        installReplica(
                state,
                ref,
                leftBehind,
                before instanceof Membership.Expelled expelled ? Optional.of(expelled.former()) : Optional.empty());
        parts.retained().replicate(parts.nodeId());
        retainedSync.joined(replicas().identity().isSuspect());
        parts.side().setLeftBehind(Set.of());
        parts.side().setEverywhere(this::whenAppliedEverywhere);
        parts.side().setInboxes(inboxes);
        parts.log().open(replica, ref);
        clientDrain.undo();
    }

    /** The last step of leaving: continues with a standalone log and these sessions. */
    void becomeStandalone(List<Imports.Session> staying) {
        parts.side().setInboxes(standalone);
        standalone.reset(staying);
        hub.leave();
        Set<String> stay =
                staying.stream().map(each -> each.client().clientId()).collect(Collectors.toSet());
        conflicts.onLeave(stay);
        replica.with(shared -> {
            replica.observeNothing();

            List<ClientRecord> behind = shared.clients().stream()
                    .filter(client -> client.inbox() != null && !stay.contains(client.clientId()))
                    .toList();
            inboxes.leaveBehind(behind);
            parts.side()
                    .setLeftBehind(behind.stream().map(ClientRecord::clientId).collect(Collectors.toSet()));
            return null;
        });
        standalone.install();
        inboxes.leave();
        capacity.refresh();
        parts.registry().all().forEach(session -> session.residence().resetOwnership());
        replica.takeBack(parts.log()::submit);
        retainedSync.forget();
        replicas().identity().setHasPeers(false);
        parts.env().forgetPeers();
        standalone.open();
        memberState.transition(now -> new Membership.Standalone(now.hasLeft()));
        LOG.info("Node {} continues in standalone mode", parts.nodeId());
    }

    /** Changes the settings; any thread. */
    public void configure(ClusterSettings newSettings) {
        memberState.configure(newSettings);
        hub.configure(newSettings.peers());
        parts.side()
                .configure(
                        newSettings.subscribeAckAll(),
                        newSettings.handoverLimit().toMillis());
    }

    /** The plug-in is being stopped: from now on, and until the node joins again, it says that it has left its cluster. */
    public void announceLeave() {
        memberState.transition(Membership::stopped);
    }

    @Override
    public boolean acknowledgesForCluster() {
        Membership now = membership();
        return (now.isInCluster() || now.isLeaving())
                && (!now.hasLeft() || settings().drainsOnStop());
    }

    /** Whether clients are to be sent to other nodes when the plug-in is stopped. */
    public boolean drainsOnStop() {
        return settings().drainsOnStop();
    }

    ClusterSettings settings() {
        return memberState.settings();
    }

    /** This node is about to submit {@code NodeLeft}. */
    void watchLeave(NodeRef self, LeaveWatch watch, LeaveBarrier barrier) {
        replica.with(state -> {
            memberState.transition(now -> new Membership.HandingOver(self, watch, barrier, now.hasLeft()));
            observe(replica.observer());
            return null;
        });
    }

    /** Inside {@link StateReplica#with}. */
    private void observe(StateObserver followers) {
        replica.observe(
                membership() instanceof Membership.HandingOver leaving
                        ? leaving.watch().around(followers)
                        : followers,
                this);
    }

    CommandLog log() {
        return memberState.log();
    }

    /** The incarnation of a {@link Membership.Member}; otherwise null. */
    NodeRef member() {
        return memberState.member();
    }

    // ---- services come and go

    /** A network is there, or none any more. */
    public void setNetwork(PeerNetwork network) {
        hub.use(network);
        witnesses.use(network);
        joinHeartbeat.use(network);
        diskReports.use(network);
    }

    /** A log is there that has caught up: this node joins, or goes on in the place that it has kept. */
    public void setLog(CommandLog newLog) {
        CommandLog before = memberState.useLog(newLog);
        operations.submit(() -> {
            if (before instanceof AbsentLog && log() == newLog) {
                slot.resume(newLog);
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
        return log() == oldLog && isMember() ? slot.suspend(oldLog) : null;
    }

    /**
     * The log is about to go: this node leaves, within five seconds, or fifteen if it drains, and goes on alone.
     *
     * @param drain clients are disconnected, all sessions are handed over, and new clients are refused until the node joins again
     */
    public void unsetLog(CommandLog oldLog, boolean drain) {
        if (log() != oldLog) {
            return;
        }
        await(() -> leave(drain), drain ? DRAIN_MILLIS : LEAVE_MILLIS);
        memberState.useLog(null);
        inboxes.rest(false);
        heartbeat.resume();
    }

    /** The process is about to end, and its listeners are still open: what clients have under way is answered first. */
    public void finish() {
        clientDrain.makeFinal();

        if (member() != null) {
            await(clientDrain::finish, FINISH_MILLIS);
        }
    }

    /** Blocks the caller, which is about to take the log away, until an operation is done. */
    void await(Supplier<CompletableFuture<Void>> operation, long limitMillis) {
        if (!parts.env().await(operations.submit(operation), limitMillis)) {
            LOG.error("Leaving the cluster gracefully timed out after {} ms", limitMillis);
        }
    }

    private CompletableFuture<Void> join(CommandLog newLog) {
        if (log() != newLog || member() != null) {
            return Operations.DONE;
        }
        if (!withdrawal.mayJoin()) {
            return retryJoin(newLog);
        }
        if (!isMember() && parts.nodeDelivery().journal().awaitsRecovery()) {
            // the cluster would take this node for one with an empty disk
            return joinLater(newLog);
        }
        return isMember()
                ? attemptJoin(newLog)
                : conflicts
                        .check()
                        .thenComposeAsync(isClear -> isClear ? attemptJoin(newLog) : joinLater(newLog), thread);
    }

    private CompletableFuture<Void> attemptJoin(CommandLog newLog) {
        Membership before = memberState.transition(now -> now.isInCluster() ? now : new Membership.Joining(now));
        return new JoinOperation(this, before instanceof Membership.Expelled expelled ? expelled.returning() : null)
                .run()
                .thenComposeAsync(isMember -> isMember ? joined(newLog) : retryJoin(newLog), thread);
    }

    private CompletableFuture<Void> joined(CommandLog newLog) {
        NodeRef ref = member();
        if (ref != null) {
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
        memberState.transition(now -> now instanceof Membership.Joining joining ? joining.fallback() : now);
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
        if (membership() instanceof Membership.Standalone) {
            standalone.open();
        } else {
            parts.log().open(RefusingLog.INSTANCE, parts.log().node());
        }
    }

    /**
     * The node has been started as a member of a cluster that is not there yet: until it is, clients are refused.
     *
     * @param waits false when the plug-in has been stopped, so that the node is to go on alone
     */
    public void waitForCluster(boolean waits) {
        Membership before = memberState.transition(now -> now.waiting(waits));
        CompletableFuture<Void> done = operations.submit(() -> {
            if (waits && membership() instanceof Membership.Waiting) {
                LOG.warn("The cluster is not available yet; refusing clients until it is");
                return standalone.seal().thenRunAsync(this::openGate, thread);
            }
            if (before instanceof Membership.Waiting && membership() instanceof Membership.Standalone) {
                parts.log().close();
                openGate();
                LOG.info("Accepting clients in standalone mode");
            }
            return Operations.DONE;
        });
        if (waits) {
            // the caller opens the listeners next; an attempt to join that takes longer also holds clients back
            parts.env().await(done, RETRY_MILLIS);
        }
    }

    private CompletableFuture<Void> leave(boolean drain) {
        if (!membership().isInCluster()) {
            return Operations.DONE;
        }
        Membership before = memberState.transition(Membership.Leaving::new);
        parts.side().setEverywhere(ClusterSide.Everywhere.HERE);
        if (!(before instanceof Membership.Expelled expelled)) {
            return new LeaveOperation(this).run(before.incarnation().orElseThrow(), drain);
        }
        parts.log().close();
        CompletableFuture<Void> closed =
                drain ? parts.closeClients().apply(ReasonCode.SERVER_SHUTTING_DOWN) : Operations.DONE;
        return operations
                .within(closed, FINISH_MILLIS)
                .thenRunAsync(() -> becomeStandalone(drain ? List.of() : expelled.returning()), thread);
    }

    private void whenAppliedEverywhere(long index, SessionLoop loop, Runnable then) {
        List<Long> others = hub.peers().stream().map(NodeRef::id).toList();
        hub.reports()
                .whenAll(
                        others,
                        index,
                        loop,
                        then,
                        settings().subscribeAckLimit().toMillis(),
                        () -> parts.counters().add(Counter.SUBSCRIBE_ACK_TIMEOUT));
    }

    // ---- the replica tells

    /** What becomes of this node itself in the log. */
    private final class OwnFate implements StateObserver {
        @Override
        public void nodeGone(NodeRef node, Gone how) {
            if (node.equals(member()) && how == Gone.DOWN) {
                replica.with(state -> {
                    declaredDown(state, node);
                    return null;
                });
            }
        }
    }

    /** The others think that this node is dead. Clean sessions that miss nothing keep their connections, and are imported again. */
    private void declaredDown(BrokerState before, NodeRef ref) {

        Map<Boolean, List<Imports.Session>> byLoss = Imports.of(before, ref, true).stream()
                .collect(Collectors.partitioningBy(Imports.Session::missesMessages));
        byLoss.get(true).forEach(each -> reaper.missedMessages(each.client()));
        List<Imports.Session> returning = byLoss.get(false);
        memberState.transition(now -> new Membership.Expelled(returning, new FormerPlaces(before), now.hasLeft()));
        LOG.warn("The cluster has declared this node down; rejoining with {} connected clients", returning.size());
        parts.log().close();
        // the current table may know who has got a client, but not what its previous node has not passed on
        PublisherHold.Hold hold = parts.publishers().begin(settings().nodeDownTimeout());
        replica.observeNothing();
        CommandLog current = log();
        long limitMillis = settings().nodeDownTimeout().toMillis();
        operations.submit(() -> operations.then(operations.within(hold.inEffect(), limitMillis), () -> join(current)));
    }

    @Override
    public void replaced(BrokerState before, BrokerState now) {
        NodeRef ref = membership().incarnation().orElse(null);
        // a log that begins again with an earlier state knows nothing of what sessions have gone by since
        if (ref != null && now.isUp(ref) && now.appliedIndex() >= before.appliedIndex()) {
            installReplica(now, ref, List.of(), Optional.of(new FormerPlaces(before)));
        } else if (member() != null) {
            declaredDown(before, ref);
        } else {
            // the routing table stays at its index, so acknowledgements that depend on the skipped commands never count
            if (membership() instanceof Membership.HandingOver leaving) {
                leaving.watch().goneAfter(before);
            }
            observe(new StateObserver() {});
        }
    }

    @Override
    public void orphaned(Command.Claim claim, CommandReply.Claimed granted) {
        if (membership() instanceof Membership.HandingOver) {
            // NodeLeft ends the claim
            return;
        }
        parts.log()
                .submit(
                        new Command.Disconnected(
                                claim.origin(),
                                claim.clientId(),
                                granted.epoch(),
                                claim.expirySeconds(),
                                false,
                                parts.env().currentTimeMillis()),
                        ReplyHandler.NONE);
    }

    @Override
    public <T> CompletionStage<T> read(Function<BrokerState, T> reader) {
        CompletableFuture<T> read = new CompletableFuture<>();
        Membership now = membership();
        if (now.isInCluster() || now.isLeaving()) {
            thread.execute(() -> read.complete(replica.with(reader)));
        } else {
            standalone.read(state -> read.complete(reader.apply(state)));
        }
        return read;
    }

    /** The cluster as this node sees it. */
    public CompletionStage<ClusterView> view() {
        return read(report::view);
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    public void explainMissingLog(Supplier<String> text) {
        readiness.explainedBy(text);
    }

    @Override
    public boolean isMember() {
        return membership().isInCluster();
    }

    @Override
    public boolean isLeaving() {
        return membership().isLeaving();
    }

    /** Whether this node is a member or standalone, and not in transition; any thread. */
    public boolean isSettled() {
        Membership now = membership();
        return (now instanceof Membership.Member && !isWithdrawn()) || now instanceof Membership.Standalone;
    }

    /** Whether this node waits for its cluster, or is joining it; any thread. */
    public boolean isJoining() {
        Membership now = membership();
        return now instanceof Membership.Waiting || now instanceof Membership.Joining;
    }

    @Override
    public Set<Long> members() {
        return memberState.members();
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
        return inboxes.kept();
    }

    /** The way to the other nodes. */
    public PeerHub hub() {
        return hub;
    }

    /** Metrics for operators. */
    public Map<String, Long> gauges() {
        return report.gauges();
    }

    @Override
    public void close() {
        hub.close();
    }
}
