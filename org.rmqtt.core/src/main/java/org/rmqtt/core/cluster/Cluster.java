package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.cluster.handover.Handovers;
import org.rmqtt.core.cluster.handover.InboxMover;
import org.rmqtt.core.cluster.handover.MovesWhileJoining;
import org.rmqtt.core.cluster.handover.SessionMover;
import org.rmqtt.core.cluster.handover.StateInstaller;
import org.rmqtt.core.copies.CopyJournal;
import org.rmqtt.core.keep.KeptClients;
import org.rmqtt.core.keep.LoneState;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.peer.MovedClient;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.peer.RetainedCopies;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.SessionReaper;
import org.rmqtt.core.session.Shelves;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;
import org.rmqtt.core.state.Obligation;
import org.rmqtt.core.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's place in a cluster, or its life without one. It exchanges the log behind the running broker, moves sessions,
 * and watches over the other nodes. What changes the place runs on one thread of its own.
 *
 * <pre>
 * ALONE     a log is there                      JOINING   the gate is closed, local sessions are imported
 * JOINING   all imported                        MEMBER
 * JOINING   the log fails                       ALONE     nothing has changed; tried again later
 * MEMBER    declared down by the others         JOINING   what is still connected is imported again
 * MEMBER    the log is about to go              ALONE     connected sessions stay, others are handed over
 * MEMBER    the log goes, to come back          MEMBER    as if cut off until then
 * </pre>
 */
public final class Cluster implements StateReplica.Watcher, LoneState, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final long RETRY_MILLIS = 1000;
    /** No log of a cluster comes to here, so that no index, epoch or incarnation of one means anything in the other. */
    private static final long FIRST_ALONE = 1L << 62;

    private static final long DRAIN_MILLIS = 15_000;
    private static final long LEAVE_MILLIS = 5000;
    private static final long FINISH_MILLIS = 3000;

    /** So long later a node that has no memory for its messages tries again to come into the cluster. */
    private static final long NO_MEMORY_MILLIS = 10_000;

    final ClusterParts parts;
    final StateReplica replica;
    final PeerHub hub;
    final Handovers handovers;
    final Liveness liveness;
    final RetainedSync retainedSync;
    private final StateInstaller installer;
    private final SessionMover mover;
    final InboxMover inboxes;
    private final StateObserver reaper;
    final Heartbeat heartbeat;
    private final LogExchange exchange = new LogExchange(this);
    private final MemberReadiness readiness = new MemberReadiness(this);
    final ScheduledExecutorService thread;
    private volatile ClusterSettings settings = ClusterSettings.DEFAULT;
    private volatile CommandLog log;
    private volatile NodeRef member;
    private volatile List<Imports.Session> lost;

    /** A number that makes the present life of this node known again. */
    volatile long instance;

    /** Up to where this node routed by the table of the life that it has lost last. */
    volatile long lostAt;

    /** Null unless this node has missed something. */
    private volatile FormerPlaces former;

    /** Who hears of the shared state while this node has a place in the cluster. */
    private volatile StateObserver followers;

    private boolean waitsForCluster;
    private volatile KeptClients kept;
    private volatile Function<BrokerState, StateObserver> loneObserver = state -> new StateObserver() {};

    /** A node that is alone and has no log yet: {@link #startAlone} gives it one. */
    public Cluster(ClusterParts parts) {
        this.parts = parts;
        this.thread = Executors.newSingleThreadScheduledExecutor(action -> {
            Thread made = new Thread(action, "rmqtt-cluster");
            made.setDaemon(true);
            return made;
        });
        this.replica = new StateReplica();
        this.hub = new PeerHub(parts.routing(), parts.nodeDelivery(), parts.loops(), parts.counters());
        this.handovers = new Handovers(
                parts.nodeId(), hub, parts.registry(), parts.routing().departures(), parts.counters(), replica::client);
        this.liveness = new Liveness(parts.nodeId(), hub);
        this.retainedSync =
                new RetainedSync(parts.retained(), hub, parts.loops().get(0), System::nanoTime);
        this.reaper = new SessionReaper(parts.registry());
        this.mover = new SessionMover(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.shells(),
                parts.nodeDelivery(),
                hub,
                parts.routing().departures(),
                handovers,
                parts.side());
        this.inboxes = new InboxMover(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.shells(),
                replica::client,
                replica::clients,
                parts.nodeDelivery(),
                hub,
                parts.log(),
                thread);
        this.installer = new StateInstaller(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.shells(),
                parts.routing(),
                parts.obligations(),
                mover,
                inboxes);
        this.heartbeat = new Heartbeat(this, new Reconciler(parts.registry(), parts.log()));
        RetainedCopies copies = new RetainedCopies(parts.retained(), parts.counters());
        hub.start(
                new PeerDispatcher(handovers, inboxes, retainedSync, copies, liveness, replica, parts.counters()),
                message -> copies.current(message.topic()));
    }

    /** The state machine for the log. */
    public StateReplica stateMachine() {
        return replica;
    }

    /** Who keeps the state while this node is alone; before {@link #startAlone}. */
    public void keptBy(KeptClients newKept) {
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
        BrokerState state = new BrokerState(new StateObserver() {});
        NodeRef ref = upAlone(state);
        installAlone(state, List.of());
        exchange.openAlone(state, ref);
    }

    /** Begins a log of this node only. */
    NodeRef upAlone(BrokerState state) {
        // nobody hears of the store, whose number may still come with the journal
        return ((CommandReply.Up) state.apply(FIRST_ALONE, nodeUp(System.nanoTime(), 0))).node();
    }

    /** What tells the other nodes that this one is up, and what it keeps copies of inboxes in. */
    Command.NodeUp nodeUp(long instance) {
        return nodeUp(instance, inboxes.kept().number());
    }

    private Command.NodeUp nodeUp(long instance, long store) {
        return new Command.NodeUp(
                parts.nodeId(),
                instance,
                BrokerState.FIRST_LEVEL,
                BrokerState.LEVEL,
                System.currentTimeMillis(),
                store);
    }

    void installAlone(BrokerState state, List<Obligation> leftBehind) {
        exchange.local = state;
        List<StateObserver> after = new ArrayList<>(List.of(reaper, loneObserver.apply(state)));
        if (kept != null) {
            kept.follow(state);
            after.add(kept);
        }
        state.observe(installer.install(state, List.of(), after, () -> {}));
        parts.obligations().reset(state.obligations(), leftBehind);
        if (kept != null) {
            kept.moved();
        }
    }

    /** Inside {@link StateReplica#with}. */
    void installReplica(
            BrokerState state, NodeRef ref, List<Obligation> leftBehind, MovesWhileJoining movesWhileJoining) {
        movesWhileJoining.tellAdoptions(state, mover);
        List<MovedClient> moved = former == null ? null : former.movedBy(state);
        former = null;
        // before sessions leave: what this node has not passed on goes to where they are now
        Runnable tellMoves = moved == null ? () -> {} : () -> hub.haveMoved(moved, state.nodes());
        followers = installer.install(
                state,
                List.of(hub.early(), inboxes, mover),
                List.of(inboxes.late(), reaper, new OwnFate(), heartbeat, liveness, hub),
                tellMoves);
        replica.observe(followers, this);

        inboxes.follow(state, ref);
        hub.join(ref, state.nodes());
        inboxes.joined();
        handovers.sendBarriers(state.appliedIndex());
        movesWhileJoining.tellDepartures(ref, mover, hub);
        liveness.restart();
        // wills go to all nodes, so not before the loops know the way there
        parts.obligations().reset(state.obligations(), leftBehind);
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

    ClusterSettings settings() {
        return settings;
    }

    StateObserver followers() {
        return followers;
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
        if (network == null) {
            waitForCluster(false);
        }
    }

    /** A log is there that has caught up: this node joins, or goes on in the place that it has kept. */
    public void setLog(CommandLog newLog) {
        CommandLog before = use(newLog);
        thread.execute(() -> {
            if (before instanceof AbsentLog && log == newLog) {
                resume(newLog);
            }
            join(newLog, lost);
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
        AbsentLog absent = new AbsentLog();
        takeLeave(() -> suspend(oldLog, absent), LEAVE_MILLIS);
        replace(oldLog, absent);
        return absent;
    }

    private void suspend(CommandLog oldLog, AbsentLog absent) {
        if (log == oldLog) {
            LOG.info("node {} keeps its place in the cluster while the plug-in is updated", parts.nodeId());
            heartbeat.tell(AbsentLog.millisLeft(absent));
            inboxes.rest(true);
            exchange.suspend(oldLog);
            // before the next heartbeat, which would say that the node is back
            replace(oldLog, absent);
            thread.schedule(() -> losePatience(absent), AbsentLog.millisLeft(absent), TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void replace(CommandLog oldLog, AbsentLog absent) {
        if (log == oldLog) {
            use(absent);
        }
    }

    private void losePatience(AbsentLog absent) {
        if (log == absent) {
            LOG.warn("the cluster plug-in is not back from its update: clients are refused until it is, or is stopped");
            letCommandsThrough();
        }
    }

    private void resume(CommandLog newLog) {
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
     * @param drain the node itself is about to stop: clients are disconnected and all sessions handed over
     */
    public void unsetLog(CommandLog oldLog, boolean drain) {
        if (log != oldLog) {
            return;
        }
        takeLeave(() -> leave(drain), drain ? DRAIN_MILLIS : LEAVE_MILLIS);
        use(null);
        inboxes.rest(false);
        parts.nodeDelivery().journal().stayInMemory(false);
    }

    /** The process is about to end, and its listeners are still open: what clients have under way is answered first. */
    public void finish() {
        if (member != null) {
            takeLeave(exchange::finish, FINISH_MILLIS);
        }
    }

    private void takeLeave(Runnable step, long limitMillis) {
        try {
            thread.submit(step).get(limitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.error("the node could not take leave of the cluster in order", e);
        }
    }

    private void join(CommandLog newLog, List<Imports.Session> returning) {
        if (log != newLog || member != null) {
            return;
        }
        parts.nodeDelivery().journal().stayInMemory(true);
        if (!Shelves.bringBack(parts.registry().all())) {
            parts.nodeDelivery().journal().stayInMemory(false);
            LOG.warn(
                    "this node does not come into the cluster yet: it has no memory for messages that are only in its storage");
            thread.schedule(() -> join(newLog, returning), NO_MEMORY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        parts.log().close();
        NodeRef ref = exchange.join(returning);
        if (ref == null) {
            refuseMeanwhile();
            thread.schedule(() -> join(newLog, returning), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        member = ref;
        lost = null;
        if (kept != null) {
            kept.leave();
            kept.moved();
        }
        waitsForCluster = false;
        parts.retained().replicate(parts.nodeId());
        retainedSync.joined();
        parts.side().setEverywhere(this::whenAppliedEverywhere);
        parts.side().setInboxes(inboxes);
        heartbeat.start(ref);
        thread.execute(() -> readiness.await(newLog, ref));
    }

    // ---- what this node keeps while it is alone

    @Override
    public void with(Consumer<BrokerState> action) {
        onThread(() -> {
            if (isAlone()) {
                exchange.with(action);
            } else {
                action.accept(null);
            }
        });
    }

    @Override
    public void refill(Filler filler) {
        onThread(() -> {
            if (isAlone()) {
                parts.obligations().hold();
                exchange.refill(filler);
                if (waitsForCluster) {
                    exchange.seal();
                    refuseMeanwhile();
                } else {
                    exchange.reopenAlone();
                }
            }
        });
    }

    @Override
    public void settle() {
        parts.obligations().release();
    }

    /** The journal that must have the command that was applied last before anybody hears of it, or null. */
    Journal keptIn() {
        return kept == null ? null : kept.awaited();
    }

    private boolean isAlone() {
        return member == null && lost == null;
    }

    private void onThread(Runnable action) {
        CompletableFuture.runAsync(action, thread).join();
    }

    /** Without a place in the cluster that it had, or that it is to have from its start, this node takes no new clients. */
    private void refuseMeanwhile() {
        if (lost != null || waitsForCluster) {
            parts.log().open(RefusingLog.INSTANCE, parts.log().node());
        } else if (exchange.isSealed()) {
            exchange.reopenAlone();
        }
    }

    /**
     * The node has been started as a member of a cluster that is not there yet: until it is, clients are refused.
     *
     * @param waits false when the plug-in has been stopped, so that the node is to go on alone
     */
    public void waitForCluster(boolean waits) {
        thread.execute(() -> {
            boolean waited = waitsForCluster;
            waitsForCluster = waits && member == null;
            if (waitsForCluster) {
                LOG.warn("the cluster is not there yet: clients are refused until it is");
                parts.log().close();
                exchange.seal();
                refuseMeanwhile();
            } else if (waited && member == null) {
                parts.log().close();
                exchange.reopenAlone();
                LOG.info("this node takes clients without the cluster");
            }
        });
    }

    private void leave(boolean drain) {
        NodeRef ref = member;
        member = null;
        parts.side().setEverywhere(ClusterSide.Everywhere.HERE);
        // no session gets copies any more, but what this node has still goes with its clients
        parts.side().setInboxes(inboxes.leaving());
        if (ref != null) {
            exchange.leave(ref, drain);
            handovers.abandon(Long.MAX_VALUE);
            retainedSync.forget();
            LOG.info("node {} goes on without the cluster", parts.nodeId());
        } else if (lost != null) {
            exchange.goAlone(lost);
            former = null;
            handovers.abandon(Long.MAX_VALUE);
            lost = null;
        }
        parts.side().setInboxes(Inboxes.NONE);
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

    /** The others think that this node is dead; its clients keep their connections and are imported again. */
    private void declaredDown(BrokerState before, NodeRef ref) {
        List<Imports.Session> connected = Imports.of(before, ref, true);
        former = new FormerPlaces(before);
        lostAt = parts.routing().current().index();
        LOG.warn("the cluster has declared this node down; it joins again with {} connected clients", connected.size());
        member = null;
        lost = connected;
        parts.log().close();
        parts.publishers().keep(settings.nodeDownTimeout());
        replica.observeNothing();
        CommandLog current = log;
        thread.execute(() -> join(current, connected));
    }

    @Override
    public void replaced(BrokerState before, BrokerState now) {
        NodeRef ref = member;
        // a log that begins again with an earlier state knows nothing of what sessions have gone by since
        if (ref != null && now.isUp(ref) && now.appliedIndex() >= before.appliedIndex()) {
            former = new FormerPlaces(before);
            installReplica(now, ref, List.of(), new MovesWhileJoining(parts.nodeId()));
        } else if (ref != null) {
            declaredDown(before, ref);
        }
    }

    @Override
    public void orphaned(Command.Claim claim, CommandReply.Claimed granted) {
        parts.log()
                .submit(
                        new Command.Disconnected(
                                claim.origin(),
                                claim.clientId(),
                                granted.epoch(),
                                claim.expirySeconds(),
                                false,
                                System.currentTimeMillis()),
                        ReplyHandler.NONE);
    }

    /** Reads the state of now while nothing is applied; any thread. */
    public <T> CompletionStage<T> read(Function<BrokerState, T> reader) {
        CompletableFuture<T> read = new CompletableFuture<>();
        if (member != null || lost != null) {
            thread.execute(() -> read.complete(replica.with(reader)));
        } else {
            exchange.read(state -> read.complete(reader.apply(state)));
        }
        return read;
    }

    /** The cluster as this node sees it. */
    public CompletionStage<ClusterView> view() {
        return read(state -> Views.cluster(
                state, parts.nodeId(), member != null, log, readiness.trouble(), heartbeat.oneCopySeconds()));
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    public void explainMissingLog(Supplier<String> text) {
        readiness.explainedBy(text);
    }

    /** Whether this node has a place in a cluster; any thread. */
    public boolean isMember() {
        return member != null || lost != null;
    }

    /** Gives the journal of now what the sessions of this node hold that have copies on others; returns when it has it. */
    public void keepCopiesHere() {
        inboxes.keepHereAgain();
    }

    /** The copies of inboxes that this node keeps for others. */
    public CopyJournal copies() {
        return inboxes.kept();
    }

    /** The way to the other nodes. */
    public PeerHub hub() {
        return hub;
    }

    CopyFigures copyFigures() {
        return CopyFigures.of(replica.copies(), member, hub.peers());
    }

    /** Figures for operators. */
    public Map<String, Long> gauges() {
        Map<String, Long> all = new HashMap<>();
        all.put("cluster.member", member == null ? 0L : 1L);
        all.put("cluster.nodes", member == null ? 1L : hub.peers().size() + 1L);
        all.put("cluster.applied", hub.applied());
        all.put("cluster.sessions.departing", (long)
                parts.routing().departures().count());
        all.put("cluster.sessions.arriving", (long) handovers.arriving());
        CopyFigures copies = copyFigures();
        all.put("cluster.copies.one", copies.one());
        all.put("cluster.copies.one.seconds", copies.one() == 0 ? 0 : heartbeat.oneCopySeconds());
        all.put("cluster.copies.none", copies.none());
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
