package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.cluster.failover.RejoinBarrier;
import org.rmqtt.core.cluster.failover.SessionLosses;
import org.rmqtt.core.cluster.failover.StateInstaller;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.peer.MovedClient;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.peer.RetainedCopies;
import org.rmqtt.core.recovery.PersistentClients;
import org.rmqtt.core.recovery.StandaloneState;
import org.rmqtt.core.replication.ReplicaJournal;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionReaper;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;
import org.rmqtt.core.state.Obligation;
import org.rmqtt.core.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's {@link Membership}: it exchanges the log behind the running broker as a cluster's log comes and goes. Everything that
 * changes the membership is one of the {@link Operations}, except that the applier expels a node that was declared down.
 */
public final class Cluster implements StateReplica.Watcher, StandaloneState, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final long RETRY_MILLIS = 1000;
    /** The logger of joining and leaving. */
    static final String LOGGER = "org.rmqtt.core.cluster.LogExchange";

    private static final long DRAIN_MILLIS = 15_000;
    private static final long LEAVE_MILLIS = 5000;
    private static final long FINISH_MILLIS = 3000;

    final ClusterParts parts;
    final StateReplica replica;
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
    private final StateInstaller installer;
    private final SessionReaper reaper;
    private final SessionLosses losses;
    private final MemberReadiness readiness = new MemberReadiness(this);
    private volatile ClusterSettings settings = ClusterSettings.DEFAULT;
    private volatile CommandLog log;

    // changed under the lock of the replica
    private volatile Membership membership = Membership.STANDALONE;

    /** This node's incarnation; null unless it is a {@link Membership#MEMBER}. */
    private volatile NodeRef member;

    /** The connected sessions with which an {@link Membership#EXPELLED} node returns. */
    private List<Imports.Session> returning;

    /** Null unless this node has missed commands. */
    private FormerPlaces former;

    /** Who observes the shared state while this node is in the cluster. */
    private StateObserver followers;

    /** Null unless the node is {@link Membership#LEAVING}. */
    private volatile LeaveBarrier leaveBarrier;

    private volatile LeaveWatch leaveWatch;

    /** The incarnation that is {@link Membership#LEAVING}; null if there is none. */
    private NodeRef leaver;

    /** Null until the clients are told that the process ends. */
    private CompletableFuture<Void> clientsFinished;

    private volatile boolean isProcessEnding;

    /** Set before the node is {@link Membership#WAITING}, which it becomes only after the current attempt to join. */
    private volatile boolean isToWait;

    /** Whether the node has left a cluster, and has not joined again. */
    private volatile boolean hasLeft;

    private volatile PersistentClients kept;
    private volatile Function<BrokerState, StateObserver> loneObserver = state -> new StateObserver() {};

    /** A node that is alone and has no log yet: {@link #startAlone} gives it one. */
    public Cluster(ClusterParts parts) {
        this.parts = parts;
        Environment env = parts.env();
        this.thread = env.newExecutor("rmqtt-cluster", 1);
        this.operations = new Operations(env, thread);
        this.standalone = new StandaloneLog(this);
        this.replica = new StateReplica(env);
        this.hub = new PeerHub(parts.routing(), parts.nodeDelivery(), parts.loops(), parts.counters());
        hub.followState(replica::applied);
        this.rejoinBarrier = new RejoinBarrier(hub);
        this.liveness = new Liveness(parts.nodeId(), hub);
        this.retainedSync =
                new RetainedSync(parts.retained(), hub, parts.loops().get(0), env::nanoTime);
        this.reaper = new SessionReaper(parts.registry());
        this.losses = new SessionLosses(env, parts.log(), parts.counters());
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
                thread);
        this.witnesses = new Witnesses(parts.env(), inboxes.kept().identity());
        this.installer = new StateInstaller(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.shells(),
                parts.routing(),
                parts.obligations(),
                inboxes);
        this.heartbeat = new Heartbeat(this, new Reconciler(env, parts.registry(), parts.log()));
        RetainedCopies copies = new RetainedCopies(env, parts.retained(), parts.counters());
        hub.start(
                new PeerDispatcher(
                        () -> leaveBarrier,
                        rejoinBarrier,
                        inboxes,
                        retainedSync,
                        copies,
                        liveness,
                        witnesses,
                        replica,
                        parts.counters()),
                message -> copies.current(message.topic()));
    }

    /** The state machine for the log. */
    public StateReplica stateMachine() {
        return replica;
    }

    /** Who keeps the state while this node is alone; before {@link #startAlone}. */
    public void keptBy(PersistentClients newKept) {
        kept = newKept;
    }

    /** Who else follows each state that this node has alone; before {@link #startAlone}. */
    public void observedAloneBy(Function<BrokerState, StateObserver> observer) {
        loneObserver = observer;
    }

    /** Whether another node is a member that has brought its sessions; any thread. */
    public boolean hasJoined(long node) {
        return hub.peer(node) != null && liveness.hasSpoken(node);
    }

    /** Begins with a log of this node only. */
    public void startAlone() {
        standalone.reset(List.of());
        standalone.install();
        standalone.open();
    }

    /** {@code store} identifies the storage of this node's replicas. */
    Command.NodeUp nodeUp(long instance, long store) {
        return new Command.NodeUp(
                parts.nodeId(),
                instance,
                BrokerState.FIRST_LEVEL,
                BrokerState.LEVEL,
                parts.env().currentTimeMillis(),
                store);
    }

    void installAlone(BrokerState state, List<Obligation> leftBehind) {

        List<StateObserver> after = new ArrayList<>(List.of(reaper, loneObserver.apply(state)));
        if (kept != null) {
            kept.follow(state);
            after.add(kept);
        }
        state.observe(installer.install(state, List.of(), after, () -> {}));
        parts.obligations().reset(state, leftBehind);
        if (kept != null) {
            kept.moved();
        }
    }

    /** Inside {@link StateReplica#with}. */
    private void installReplica(BrokerState state, NodeRef ref, List<Obligation> leftBehind) {
        parts.nodeDelivery().journal().setReplicated(true);
        List<MovedClient> moved = former == null ? null : former.movedBy(state);
        former = null;
        // before sessions leave: what this node has not passed on goes to where they are now
        Runnable tellMoves = moved == null ? () -> {} : () -> hub.haveMoved(moved, state.nodes());
        observe(installer.install(
                state,
                List.of(hub.early(), inboxes),
                List.of(inboxes.late(), reaper, new OwnFate(), liveness, hub),
                tellMoves));
        inboxes.follow(state, ref);
        hub.join(ref, state.nodes());
        inboxes.joined();
        liveness.restart();
        // wills go to all nodes, so not before the loops know the way there
        parts.obligations().reset(state, leftBehind);
    }

    // ---- the membership

    private void moveTo(Membership next) {
        replica.with(state -> {
            if (!membership.mayBecome(next)) {
                throw new IllegalStateException("invalid membership transition from " + membership + " to " + next);
            }
            membership = next;
            return null;
        });
    }

    /** The last step of joining; inside {@link StateReplica#with}. */
    void becomeMember(BrokerState state, NodeRef ref, List<Obligation> leftBehind) {
        moveTo(Membership.MEMBER);
        returning = null;
        installReplica(state, ref, leftBehind);
        member = ref;
        parts.retained().replicate(parts.nodeId());
        retainedSync.joined(replicas().identity().isSuspect());
        parts.side().setLeftBehind(Set.of());
        parts.side().setEverywhere(this::whenAppliedEverywhere);
        parts.side().setInboxes(inboxes);
        parts.log().open(replica, ref);
        hasLeft = false;
        isToWait = false;
        if (!isProcessEnding) {
            clientsFinished = null;
            parts.admitClients().run();
        }
    }

    /** The last step of leaving: continues with a standalone log and these sessions. */
    void becomeStandalone(List<Imports.Session> staying) {
        parts.side().setInboxes(Inboxes.NONE);
        standalone.reset(staying);
        hub.leave();
        Set<String> stay =
                staying.stream().map(each -> each.client().clientId()).collect(Collectors.toSet());
        replica.with(shared -> {
            replica.observeNothing();
            leaver = null;
            leaveWatch = null;
            former = null;
            returning = null;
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
        parts.registry().all().forEach(session -> session.residence().resetOwnership());
        replica.takeBack(parts.log()::submit);
        leaveBarrier = null;
        retainedSync.forget();
        replicas().identity().setHasPeers(false);
        parts.env().forgetPeers();
        standalone.open();
        moveTo(Membership.STANDALONE);
        LOG.info("Node {} continues in standalone mode", parts.nodeId());
    }

    /** How the connection of a client has ended; null if it is connected, or has not been connected to this process. */
    Session.Leaving leaving(String clientId) {
        Session session = parts.registry().get(clientId);
        return session == null || session.isOnline() ? null : session.leaving();
    }

    /** Changes the settings; any thread. */
    public void configure(ClusterSettings newSettings) {
        settings = newSettings;
        hub.configure(newSettings.peers());
        parts.side()
                .configure(
                        newSettings.subscribeAckAll(),
                        newSettings.handoverLimit().toMillis());
    }

    /** The plug-in is being stopped: from now on, and until the node joins again, it says that it has left its cluster. */
    public void announceLeave() {
        hasLeft |= isMember();
    }

    /** Whether what this node acknowledges is the cluster's concern; it still is while the node drains. Any thread. */
    public boolean acknowledgesForCluster() {
        Membership now = membership;
        return (now.isInCluster() || now == Membership.LEAVING) && (!hasLeft || settings.drainsOnStop());
    }

    /** Whether clients are to be sent to other nodes when the plug-in is stopped. */
    public boolean drainsOnStop() {
        return settings.drainsOnStop();
    }

    ClusterSettings settings() {
        return settings;
    }

    /** This node is about to tell the log that it leaves. */
    void watchLeave(LeaveWatch watch, LeaveBarrier barrier) {
        leaveBarrier = barrier;
        replica.with(state -> {
            leaveWatch = watch;
            observe(followers);
            return null;
        });
    }

    /** Inside {@link StateReplica#with}. */
    private void observe(StateObserver newFollowers) {
        followers = newFollowers;
        replica.observe(leaveWatch == null ? followers : leaveWatch.around(followers), this);
    }

    CommandLog log() {
        return log;
    }

    NodeRef member() {
        return member;
    }

    // ---- services come and go

    /** A network is there, or none any more. */
    public void setNetwork(PeerNetwork network) {
        hub.use(network);
        witnesses.use(network);
        if (network == null) {
            waitForCluster(false);
        }
    }

    /** A log is there that has caught up: this node joins, or goes on in the place that it has kept. */
    public void setLog(CommandLog newLog) {
        CommandLog before = use(newLog);
        operations.submit(() -> {
            if (before instanceof AbsentLog && log == newLog) {
                resume(newLog);
            }
            return join(newLog);
        });
    }

    /** Gives the log before. */
    private synchronized CommandLog use(CommandLog newLog) {
        CommandLog before = log;
        log = newLog;
        replica.use(newLog);
        if (before instanceof AbsentLog absent) {
            absent.end();
        }
        return before;
    }

    /**
     * The log is about to go, and another one is to come for the same cluster: this node keeps its place.
     *
     * @return what stands for the log until then, to be {@linkplain #unsetLog unset} if none comes; null if the node has no place
     */
    public CommandLog suspendLog(CommandLog oldLog) {
        if (log != oldLog || !isMember()) {
            return null;
        }
        AbsentLog absent = new AbsentLog(parts.env());
        await(() -> suspend(oldLog, absent), LEAVE_MILLIS);
        replace(oldLog, absent);
        return absent;
    }

    private CompletableFuture<Void> suspend(CommandLog oldLog, AbsentLog absent) {
        if (log != oldLog) {
            return Operations.DONE;
        }
        LOG.info("Node {} remains a cluster member while the plug-in is updated", parts.nodeId());
        heartbeat.suspend(absent);
        inboxes.rest(true);
        return new LeaveOperation(this).suspend().thenRun(() -> {
            replace(oldLog, absent);
            thread.schedule(() -> losePatience(absent), AbsentLog.millisLeft(absent), TimeUnit.MILLISECONDS);
        });
    }

    private synchronized void replace(CommandLog oldLog, AbsentLog absent) {
        if (log == oldLog) {
            use(absent);
        }
    }

    private void losePatience(AbsentLog absent) {
        if (log == absent) {
            LOG.warn("The cluster plug-in has not restarted after its update; refusing clients until it"
                    + " starts or is stopped");
            letCommandsThrough();
        }
    }

    private void resume(CommandLog newLog) {
        heartbeat.resume();
        inboxes.rest(false);
        NodeRef ref = letCommandsThrough();
        if (ref != null) {
            liveness.restart();
            readiness.await(newLog, ref);
        }
    }

    /** Gives this node as a member; null if it has been declared down, which has closed the gate for another reason. */
    private NodeRef letCommandsThrough() {
        return replica.with(state -> {
            if (member != null) {
                parts.log().reopen(replica);
            }
            return member;
        });
    }

    /**
     * The log is about to go: this node leaves, within five seconds, or fifteen if it drains, and goes on alone.
     *
     * @param drain clients are disconnected, all sessions are handed over, and new clients are refused until the node joins again
     */
    public void unsetLog(CommandLog oldLog, boolean drain) {
        if (log != oldLog) {
            return;
        }
        await(() -> leave(drain), drain ? DRAIN_MILLIS : LEAVE_MILLIS);
        use(null);
        inboxes.rest(false);
        heartbeat.resume();
    }

    /** The process is about to end, and its listeners are still open: what clients have under way is answered first. */
    public void finish() {
        isProcessEnding = true;
        replicas().identity().processEnds();
        if (member != null) {
            await(this::finishOnce, FINISH_MILLIS);
        }
    }

    CompletableFuture<Void> finishOnce() {
        clientsFinished = clientsFinished == null ? new LeaveOperation(this).finishClients() : clientsFinished;
        return clientsFinished;
    }

    /** Blocks the caller, which is about to take the log away, until an operation is done. */
    private void await(Supplier<CompletableFuture<Void>> operation, long limitMillis) {
        if (!parts.env().await(operations.submit(operation), limitMillis)) {
            LOG.error("Leaving the cluster gracefully timed out after {} ms", limitMillis);
        }
    }

    private CompletableFuture<Void> join(CommandLog newLog) {
        Membership before = membership;
        if (log != newLog || before == Membership.MEMBER) {
            return Operations.DONE;
        }
        if (before != Membership.EXPELLED) {
            moveTo(Membership.JOINING);
        }
        return new JoinOperation(this, replica.with(state -> returning))
                .run()
                .thenComposeAsync(isMember -> isMember ? joined(newLog) : retryJoin(newLog, before), thread);
    }

    private CompletableFuture<Void> joined(CommandLog newLog) {
        NodeRef ref = member;
        if (ref != null) {
            heartbeat.start(ref); // behind the surrender of the sessions that have moved
            Futures.forAll(parts.loops(), (loop, done) -> loop.execute(() -> loop.afterInput(done)))
                    .thenRunAsync(replicas().identity()::repaired, thread);
        }
        // the inboxes get their new marks before the records of their standalone sessions are dropped
        return standalone
                .flushLoops()
                .thenRunAsync(
                        () -> {
                            if (kept != null) {
                                kept.leave();
                                kept.moved();
                            }
                            if (ref != null) {
                                readiness.await(newLog, ref);
                            }
                        },
                        thread);
    }

    private CompletableFuture<Void> retryJoin(CommandLog newLog, Membership before) {
        if (before != Membership.EXPELLED) {
            moveTo(before);
        }
        openGate();
        thread.schedule(() -> operations.submit(() -> join(newLog)), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        return Operations.DONE;
    }

    /** A node that has lost its place in the cluster, or is to have one from its start, refuses new clients. */
    private void openGate() {
        if (membership == Membership.STANDALONE && !isToWait) {
            standalone.open();
        } else {
            parts.log().open(RefusingLog.INSTANCE, parts.log().node());
        }
    }

    // ---- what this node keeps while it is alone

    @Override
    public void with(Consumer<BrokerState> action) {
        parts.env().join(operations.submit(() -> {
            if (membership.isInCluster()) {
                action.accept(null);
                return Operations.DONE;
            }
            return standalone.with(action);
        }));
    }

    @Override
    public void refill(Filler filler) {
        parts.env().join(operations.submit(() -> {
            if (membership.isInCluster()) {
                return Operations.DONE;
            }
            parts.obligations().hold();
            return standalone
                    .seal()
                    .thenRunAsync(
                            () -> {
                                standalone.refill(filler);
                                openGate();
                            },
                            thread);
        }));
    }

    @Override
    public void settle() {
        parts.obligations().release();
    }

    /** The journal that must have the command that was applied last before anybody hears of it, or null. */
    Journal keptIn() {
        return kept == null ? null : kept.awaited();
    }

    /**
     * The node has been started as a member of a cluster that is not there yet: until it is, clients are refused.
     *
     * @param waits false when the plug-in has been stopped, so that the node is to go on alone
     */
    public void waitForCluster(boolean waits) {
        isToWait = waits && !isMember();
        CompletableFuture<Void> done = operations.submit(() -> {
            if (waits && membership == Membership.STANDALONE) {
                LOG.warn("The cluster is not available yet; refusing clients until it is");
                moveTo(Membership.WAITING);
                return standalone.seal().thenRunAsync(this::openGate, thread);
            }
            if (!waits && membership == Membership.WAITING) {
                moveTo(Membership.STANDALONE);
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
        if (!membership.isInCluster()) {
            return Operations.DONE;
        }
        NodeRef ref = replica.with(state -> {
            moveTo(Membership.LEAVING);
            leaver = member;
            member = null;
            return leaver;
        });
        parts.side().setEverywhere(ClusterSide.Everywhere.HERE);
        if (ref != null) {
            return new LeaveOperation(this).run(ref, drain);
        }
        parts.log().close();
        CompletableFuture<Void> closed =
                drain ? parts.closeClients().apply(ReasonCode.SERVER_SHUTTING_DOWN) : Operations.DONE;
        return operations
                .within(closed, FINISH_MILLIS)
                .thenRunAsync(() -> becomeStandalone(drain ? List.of() : returning), thread);
    }

    private void whenAppliedEverywhere(long index, SessionLoop loop, Runnable then) {
        List<Long> others = hub.peers().stream().map(NodeRef::id).toList();
        hub.reports()
                .whenAll(others, index, loop, then, settings.subscribeAckLimit().toMillis(), () -> parts.counters()
                        .add(Counter.SUBSCRIBE_ACK_TIMEOUT));
    }

    // ---- the replica tells

    /** What becomes of this node itself in the log. */
    private final class OwnFate implements StateObserver {
        @Override
        public void nodeGone(NodeRef node, Gone how) {
            if (node.equals(member) && how == Gone.DOWN) {
                replica.with(state -> {
                    declaredDown(state, node);
                    return null;
                });
            }
        }
    }

    /** The others think that this node is dead. Clean sessions that miss nothing keep their connections, and are imported again. */
    private void declaredDown(BrokerState before, NodeRef ref) {
        moveTo(Membership.EXPELLED);
        member = null;
        Map<Boolean, List<Imports.Session>> byLoss = Imports.of(before, ref, true).stream()
                .collect(Collectors.partitioningBy(Imports.Session::missesMessages));
        byLoss.get(true).forEach(each -> reaper.missedMessages(each.client()));
        returning = byLoss.get(false);
        former = new FormerPlaces(before);
        LOG.warn("The cluster has declared this node down; rejoining with {} connected clients", returning.size());
        parts.log().close();
        // the current table may know who has got a client, but not what its previous node has not passed on
        PublisherHold.Hold hold = parts.publishers().begin(settings.nodeDownTimeout());
        replica.observeNothing();
        CommandLog current = log;
        long limitMillis = settings.nodeDownTimeout().toMillis();
        operations.submit(() -> operations.then(operations.within(hold.inEffect(), limitMillis), () -> join(current)));
    }

    @Override
    public void replaced(BrokerState before, BrokerState now) {
        NodeRef ref = member == null ? leaver : member;
        // a log that begins again with an earlier state knows nothing of what sessions have gone by since
        if (ref != null && now.isUp(ref) && now.appliedIndex() >= before.appliedIndex()) {
            former = new FormerPlaces(before);
            installReplica(now, ref, List.of());
        } else if (member != null) {
            declaredDown(before, ref);
        } else {
            // the routing table stays at its index, so acknowledgements that depend on the skipped commands never count
            Optional.ofNullable(leaveWatch).ifPresent(watch -> watch.goneAfter(before));
            observe(new StateObserver() {});
        }
    }

    @Override
    public void orphaned(Command.Claim claim, CommandReply.Claimed granted) {
        if (leaveWatch != null) {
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

    /** Reads the state of now while nothing is applied; any thread. */
    public <T> CompletionStage<T> read(Function<BrokerState, T> reader) {
        CompletableFuture<T> read = new CompletableFuture<>();
        if (membership.isInCluster() || membership == Membership.LEAVING) {
            thread.execute(() -> read.complete(replica.with(reader)));
        } else {
            standalone.read(state -> read.complete(reader.apply(state)));
        }
        return read;
    }

    /** The cluster as this node sees it. */
    public CompletionStage<ClusterView> view() {
        return read(state -> Views.cluster(
                state,
                parts.nodeId(),
                member != null,
                log,
                readiness.trouble(),
                heartbeat.oneCopySeconds(),
                settings().replicas().replicas(),
                hasLeft));
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    public void explainMissingLog(Supplier<String> text) {
        readiness.explainedBy(text);
    }

    /** Whether this node has a place in a cluster; any thread. */
    public boolean isMember() {
        return membership.isInCluster();
    }

    /** The copies of inboxes that this node keeps for others. */
    public ReplicaJournal replicas() {
        return inboxes.kept();
    }

    /** The way to the other nodes. */
    public PeerHub hub() {
        return hub;
    }

    ReplicaMetrics copyFigures() {
        return ReplicaMetrics.of(replica.copies(), member, hub.peers());
    }

    /** Figures for operators. */
    public Map<String, Long> gauges() {
        Map<String, Long> all = new HashMap<>();
        all.put("cluster.member", member == null ? 0L : 1L);
        all.put("cluster.nodes", member == null ? 1L : hub.peers().size() + 1L);
        all.put("cluster.applied", hub.applied());
        all.put("cluster.detours", hub.detours());

        // a session leaves a node in one step; the metric remains for those who read it
        all.put("cluster.sessions.departing", 0L);
        all.put("cluster.sessions.arriving", (long) inboxes.recovering());
        ReplicaMetrics copies = copyFigures();
        all.put("cluster.copies.one", copies.one());
        all.put("cluster.copies.one.seconds", copies.one() == 0 ? 0 : heartbeat.oneCopySeconds());
        all.put("cluster.copies.none", copies.none());
        all.put("cluster.copies.lost", losses.recent());
        all.put("cluster.commands.waiting", (long) replica.waiting());
        all.put("cluster.commands.refused.clock", replica.ahead());
        return all;
    }

    @Override
    public void close() {
        hub.close();
        thread.shutdownNow();
    }
}
