package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.handover.LeaveBarrier;
import org.rmqtt.core.cluster.handover.MovesWhileJoining;
import org.rmqtt.core.keep.LoneState;
import org.rmqtt.core.log.LocalLog;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.peer.LaneSet;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;
import org.rmqtt.core.state.CommandReply.Reason;
import org.rmqtt.core.state.Obligation;
import org.rmqtt.core.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges the log behind the running broker. Runs on the cluster's thread, which may block. */
final class LogExchange {
    private static final Logger LOG = LoggerFactory.getLogger(LogExchange.class);
    private static final long REPLY_MILLIS = 10_000;

    /** Within this time the others are told and take over; what follows fits in the rest of five seconds. */
    private static final long LEAVE_MILLIS = 4500;

    /** So long a node that leaves waits for others to have copies of what only it has. */
    private static final long COPIES_MILLIS = 3000;

    /** The same for a node that ends: until the others know it, and again until they have taken over. */
    private static final long NOTICE_MILLIS = 5000;

    private static final long DRAIN_MILLIS = 14_500;

    /** So long before its time is over a node that leaves stops waiting for what others may still have for its sessions. */
    private static final long HURRY_MILLIS = 1500;

    /** The last acknowledgements, of this node and then of others, have come within this time. */
    private static final long LAST_WORDS_MILLIS = 500;

    private static final long MARK_MILLIS = 200;
    private static final long POLL_NANOS = 10_000_000;

    private static final long STEP_DOWN_MILLIS = 2000;
    private static final long GIVE_UP_MILLIS = 1000;
    private static final long LOOPS_MILLIS = 10_000;
    private static final int IMPORTS_UNDER_WAY = 2000;
    private static final int IMPORT_TRIES = 5;

    private final Cluster cluster;
    private volatile LocalLog localLog;
    private NodeRef localRef;
    private boolean sealed;
    private boolean isFinished;

    /** The sessions with which this node wants to return, and for which its publishers have been held; null if it does not. */
    private List<Imports.Session> heldFor;

    /** The sessions with epochs up to this one are of an earlier process, and their clients have not come back. */
    private long unclaimedUpTo;

    /** The state of this node alone; used while it is not a member. */
    volatile BrokerState local;

    LogExchange(Cluster cluster) {
        this.cluster = cluster;
    }

    // ---- alone

    /** Opens the gate to a log of this node only. */
    void openAlone(BrokerState state, NodeRef ref) {
        beAlone(state, ref);
        cluster.parts.log().open(localLog, ref);
    }

    private void beAlone(BrokerState state, NodeRef ref) {
        local = state;
        localRef = ref;
        localLog = new LocalLog(state, () -> cluster.parts.counters().add(Counter.COMMAND_BUSY), cluster::keptIn);
        sealed = false;
    }

    /** Whether the log of this node only has been closed. */
    boolean isSealed() {
        return sealed;
    }

    /** Goes on with the state that this node had alone. */
    void reopenAlone() {
        openAlone(local, localRef);
    }

    /** Reads the state that this node has alone. */
    void read(Consumer<BrokerState> reader) {
        localLog.execute(() -> reader.accept(local));
    }

    /** Does something with the state that this node has alone while nothing is applied to it. */
    void with(Consumer<BrokerState> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        localLog.execute(() -> {
            try {
                action.accept(local);
                done.complete(null);
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        done.join();
    }

    /** Has what an earlier process has left, and the sessions of now beside it; the gate is closed then. */
    void refill(LoneState.Filler filler) {
        cluster.parts.log().close();
        seal();
        flushLoops(LOOPS_MILLIS);
        List<Imports.Session> here = Imports.of(local, localRef, false);
        Set<String> known = here.stream().map(each -> each.client().clientId()).collect(Collectors.toSet());
        List<Obligation> owed = willsOnTheirWay();
        BrokerState state = new BrokerState(new StateObserver() {});
        NodeRef ref = cluster.upAlone(state);
        filler.fill(state, ref, known::contains);
        unclaimedUpTo = state.appliedIndex();
        importAlone(state, ref, here);
        cluster.installAlone(state, owed);
        beAlone(state, ref);
    }

    private static void importAlone(BrokerState state, NodeRef ref, List<Imports.Session> sessions) {
        long now = System.currentTimeMillis();
        for (Imports.Session session : sessions) {
            state.apply(state.appliedIndex() + 1, session.command(ref, false, now));
        }
    }

    /** The wills of this node alone that no return of a client takes back. */
    private List<Obligation> willsOnTheirWay() {
        return local.obligations().stream()
                .filter(each -> each.isWill() && !each.equals(local.pendingWill(each.clientId())))
                .toList();
    }

    // ---- joining

    /**
     * Goes from the log of this node, or from a lost place in the cluster, to a place in the cluster.
     *
     * @param returning the connected sessions of a node that was declared down; null for a node that is alone
     * @return this node in its new life, or null if the log did not work: then nothing has changed
     */
    NodeRef join(List<Imports.Session> returning) {
        if (returning != null && returning != heldFor) {
            // the table of now may know already who has got a client, but not what the node before has not passed on
            heldFor = returning;
            cluster.parts.publishers().begin(cluster.settings().nodeDownTimeout());
        }
        MovesWhileJoining movesWhileJoining = new MovesWhileJoining(cluster.parts.nodeId());
        cluster.replica.with(state -> {
            cluster.replica.observe(movesWhileJoining, null);
            return null;
        });
        cluster.instance = ThreadLocalRandom.current().nextLong();
        CommandReply up = submit(cluster.nodeUp(cluster.instance), REPLY_MILLIS);
        if (!(up instanceof CommandReply.Up granted)) {
            LOG.warn("the log does not take this node in: {}", up);
            return null;
        }
        NodeRef ref = granted.node();
        List<Imports.Session> sessions = List.of();
        List<Obligation> leftBehind = List.of();
        List<Imports.Session> outdated = new ArrayList<>();
        long hold = 0;
        if (returning != null) {
            // the news that a client has left may have come when this node was given up, and so to nobody
            sessions = returning.stream()
                    .filter(each -> !isGone(each.client().clientId()))
                    .toList();
        } else {
            seal();
            flushLoops(LOOPS_MILLIS);
            sessions = Imports.of(local, localRef, false);
            leftBehind = willsOnTheirWay();
            outdated = outdated(sessions);
            sessions = without(sessions, outdated);
        }
        if (!importAll(sessions, ref, returning != null, outdated)) {
            submit(new Command.NodeLeft(ref, true, System.currentTimeMillis()), GIVE_UP_MILLIS);
            return null;
        }
        outdated.forEach(this::discard);
        unclaimedUpTo = 0;
        List<Obligation> wills = leftBehind;
        if (returning != null) {
            // what came while this node had no place waits for what an adopter brings, if there is one
            cluster.handovers.abandon(ref.incarnation());
            hold = cluster.parts.publishers().begin(cluster.settings().nodeDownTimeout());
            flushLoops(LOOPS_MILLIS);
        }
        cluster.replica.with(state -> {
            cluster.installReplica(state, ref, wills, movesWhileJoining);
            return null;
        });
        cluster.parts.side().setLeftBehind(Set.of());
        cluster.parts.log().open(cluster.replica, ref);
        if (returning != null) {
            // they go on when what they sent before has come to where the sessions are now
            long held = hold;
            cluster.handovers
                    .rejoinBarrier()
                    .ask(ref.incarnation(), () -> cluster.parts.publishers().endLater(held));
        }
        heldFor = null;
        LOG.info("{} sessions of this node were taken into the cluster", sessions.size());
        return ref;
    }

    /**
     * The sessions of an earlier process whose clients have not come back to this one and are known to the cluster: it went on
     * with them, and nothing is merged.
     */
    private List<Imports.Session> outdated(List<Imports.Session> sessions) {
        return sessions.stream()
                .filter(each -> isUnclaimed(each)
                        && cluster.replica.client(each.client().clientId()) != null)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Imports.Session> without(List<Imports.Session> sessions, List<Imports.Session> some) {
        Set<Imports.Session> out = Collections.newSetFromMap(new IdentityHashMap<>());
        out.addAll(some);
        return sessions.stream().filter(each -> !out.contains(each)).toList();
    }

    private boolean isUnclaimed(Imports.Session session) {
        return session.client().epoch() <= unclaimedUpTo;
    }

    private void discard(Imports.Session outdated) {
        Session session = cluster.parts.registry().get(outdated.client().clientId());
        if (session != null) {
            cluster.parts.registry().remove(session);
            session.loop().execute(session.transfer()::discard);
        }
    }

    /** Ends the log of this node only; what is submitted later waits at the gate. */
    void seal() {
        if (!sealed) {
            sealed = true;
            CompletableFuture<Void> done = new CompletableFuture<>();
            localLog.seal(cluster.parts.log()::submit, () -> done.complete(null));
            await(done, LOOPS_MILLIS);
        }
    }

    /** Lets every loop finish what it was told by the log before. */
    private void flushLoops(long millis) {
        CountDownLatch done = new CountDownLatch(cluster.parts.loops().size());
        for (SessionLoop loop : cluster.parts.loops()) {
            loop.execute(() -> loop.execute(done::countDown));
        }
        try {
            if (!done.await(millis, TimeUnit.MILLISECONDS)) {
                LOG.warn("a loop has not come round within {} ms", millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean importAll(
            List<Imports.Session> sessions, NodeRef ref, boolean returning, List<Imports.Session> outdated) {
        List<Imports.Session> left = sessions;
        for (int tries = 0; tries < IMPORT_TRIES && !left.isEmpty(); tries++) {
            left = importSome(left, ref, returning, outdated);
        }
        return left.isEmpty();
    }

    /** Imports; gives what was refused because the log did not work. */
    private List<Imports.Session> importSome(
            List<Imports.Session> sessions, NodeRef ref, boolean returning, List<Imports.Session> outdated) {
        Semaphore underWay = new Semaphore(IMPORTS_UNDER_WAY);
        List<Imports.Session> failed = new ArrayList<>();
        AtomicInteger lost = new AtomicInteger();
        long now = System.currentTimeMillis();
        try {
            for (Imports.Session session : sessions) {
                underWay.acquire();
                cluster.replica.submit(session.command(ref, returning, now), reply -> {
                    if (reply instanceof CommandReply.Imported imported) {
                        boolean isElsewhere = imported.owner() != ref.id();
                        if (isElsewhere && !returning && isUnclaimed(session)) {
                            synchronized (failed) {
                                outdated.add(session);
                            }
                        } else {
                            lost.addAndGet(isElsewhere ? 1 : 0);
                        }
                        expect(session.client().clientId(), imported, ref);
                    } else if (reply instanceof CommandReply.Refused refused
                            && refused.reason() == Reason.NOT_APPLICABLE) {
                        // others have gone on with its copies
                        lost.incrementAndGet();
                    } else {
                        synchronized (failed) {
                            failed.add(session);
                        }
                    }
                    underWay.release();
                });
            }
            underWay.acquire(IMPORTS_UNDER_WAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return sessions;
        }
        if (lost.get() > 0) {
            LOG.warn("{} clients are connected to other nodes too and stay there", lost.get());
        }
        return failed;
    }

    /** Another node had the client too and sends what it has: messages of now wait behind that. */
    private void expect(String clientId, CommandReply.Imported imported, NodeRef ref) {
        Session session = cluster.parts.registry().get(clientId);
        boolean hasCopies = cluster.inboxes.place(clientId) != null;
        if (session != null && !hasCopies && imported.owner() == ref.id() && imported.from() != -1) {
            session.transfer().regained(imported.epoch(), cluster.lostAt);
            cluster.handovers.expect(session, imported.epoch(), imported.from());
        }
    }

    // ---- leaving

    /** The process is about to end: brings its clients to where they can go on elsewhere without a wait or a repeat. Once. */
    void finish() {
        if (isFinished) {
            return;
        }
        isFinished = true;
        CommandLog log = cluster.log();
        if (log != null) {
            // first, or clients that connect elsewhere would wait for the next leader
            await(log.stepDown().toCompletableFuture(), STEP_DOWN_MILLIS);
        }
        cluster.parts.finishClients().run();
        // what is not acknowledged here follows its client, also if that has it already
        cluster.hub.forEachLoop(LaneSet::mark);
        awaitThat(() -> allLanes(LaneSet::hasAcknowledgedMark), in(MARK_MILLIS));
    }

    /** A log is about to go that another one follows: what it has is answered, and what comes waits at the gate. */
    void suspend(CommandLog log) {
        await(log.stepDown().toCompletableFuture(), STEP_DOWN_MILLIS);
        cluster.parts.log().close();
        awaitThat(() -> cluster.replica.waiting() == 0, in(STEP_DOWN_MILLIS));
    }

    /** Goes from a place in the cluster to a log of this node only. */
    void leave(NodeRef ref, boolean drain) {
        long deadline = in(drain ? DRAIN_MILLIS : LEAVE_MILLIS);
        if (drain) {
            finish();
            cluster.parts.closeClients().accept(ReasonCode.SERVER_SHUTTING_DOWN);
            flushLoops(left(deadline));
        }
        // this thread sends the heartbeats, and is blocked from here until NodeLeft is applied
        cluster.heartbeat.tell(Math.min(COPIES_MILLIS + NOTICE_MILLIS, left(deadline)));
        // what only this node has would go with it
        awaitThat(() -> !cluster.inboxes.hasOnlyCopies(), Math.min(deadline, in(COPIES_MILLIS)));
        cluster.parts.log().close();
        LeaveBarrier leaveBarrier = cluster.handovers.leave();
        LeaveWatch watch = cluster.replica.with(state -> {
            LeaveWatch observer =
                    new LeaveWatch(ref, cluster.followers(), () -> Imports.of(state, ref, true), leaveBarrier);
            cluster.replica.observe(observer, null);
            return observer;
        });
        CommandReply reply = submit(
                new Command.NodeLeft(ref, !drain, System.currentTimeMillis()), Math.min(NOTICE_MILLIS, left(deadline)));
        List<Imports.Session> staying = watch.staying();
        if (staying == null) {
            LOG.warn("the cluster could not be told that this node leaves ({}); it will find out", reply);
            // NodeLeft may still be applied, and removes the connected clients from the state
            staying = cluster.replica.with(
                    state -> Objects.requireNonNullElseGet(watch.staying(), () -> Imports.of(state, ref, false)));
        } else if (reply instanceof CommandReply.Accepted) {
            handOver(
                    leaveBarrier,
                    drain ? in(NOTICE_MILLIS) : deadline - TimeUnit.MILLISECONDS.toNanos(2 * LAST_WORDS_MILLIS));
        }
        if (drain) {
            goAlone(List.of());
        } else {
            // what they have published is accepted elsewhere before nobody asks for that any more
            long hold = cluster.parts.publishers().begin(Duration.ofMillis(LEAVE_MILLIS));
            awaitThat(() -> allLanes(LaneSet::isIdle), deadline);
            goAlone(staying);
            cluster.parts.publishers().end(hold);
        }
    }

    /** Lets what other nodes own now go there, with all that is still on its way to it here. */
    private void handOver(LeaveBarrier leaveBarrier, long deadline) {
        if (!awaitThat(
                () -> leaveBarrier.isDone() && cluster.handovers.haveLeft(),
                deadline - TimeUnit.MILLISECONDS.toNanos(HURRY_MILLIS))) {
            cluster.handovers.hurry();
        }
        if (!awaitThat(() -> cluster.handovers.haveLeft() && allLanes(LaneSet::isIdle), deadline)) {
            LOG.warn("other nodes have not taken everything in time");
        }
        awaitThat(() -> allLanes(LaneSet::hasAcknowledged), in(LAST_WORDS_MILLIS));
    }

    private static long in(long millis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static long left(long deadline) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
    }

    private boolean allLanes(Predicate<LaneSet> condition) {
        AtomicInteger busy = new AtomicInteger();
        CountDownLatch asked = new CountDownLatch(cluster.parts.loops().size());
        for (SessionLoop loop : cluster.parts.loops()) {
            loop.execute(() -> {
                busy.addAndGet(condition.test(cluster.hub.lanes(loop)) ? 0 : 1);
                asked.countDown();
            });
        }
        try {
            return asked.await(LAST_WORDS_MILLIS, TimeUnit.MILLISECONDS) && busy.get() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Looks again and again; false if the time is over. */
    private static boolean awaitThat(BooleanSupplier condition, long deadline) {
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Goes on with a log of this node only and these sessions. */
    void goAlone(List<Imports.Session> staying) {
        BrokerState state = new BrokerState(new StateObserver() {});
        NodeRef ref = cluster.upAlone(state);
        importAlone(state, ref, staying);
        staying.forEach(session -> endIfGone(session, state, ref));
        unclaimedUpTo = 0;
        cluster.hub.leave();
        cluster.replica.with(shared -> {
            cluster.replica.observeNothing();
            List<ClientRecord> behind = shared.clients().stream()
                    .filter(client -> client.inbox() != null && state.client(client.clientId()) == null)
                    .toList();
            cluster.inboxes.leaveBehind(behind);
            cluster.parts
                    .side()
                    .setLeftBehind(behind.stream().map(ClientRecord::clientId).collect(Collectors.toSet()));
            return null;
        });
        cluster.installAlone(state, List.of());
        cluster.inboxes.leave();
        cluster.parts.registry().all().forEach(session -> session.transfer().forget());
        cluster.replica.takeBack(cluster.parts.log()::submit);
        cluster.parts.nodeDelivery().journal().stayInMemory(false);
        openAlone(state, ref);
    }

    /** The cluster may not have taken the news any more that a client has left. */
    private void endIfGone(Imports.Session session, BrokerState state, NodeRef ref) {
        String clientId = session.client().clientId();
        if (isGone(clientId)) {
            Session.Leaving leaving = cluster.parts.registry().get(clientId).leaving();
            state.apply(
                    state.appliedIndex() + 1,
                    new Command.Disconnected(
                            ref,
                            clientId,
                            state.client(clientId).epoch(),
                            leaving.expirySeconds(),
                            leaving.sendWill(),
                            System.currentTimeMillis()));
        }
    }

    /** Whether a client that the shared state thinks is connected has left this node. */
    private boolean isGone(String clientId) {
        Session session = cluster.parts.registry().get(clientId);
        return session != null && !session.isOnline() && session.leaving() != null;
    }

    // ---- waiting

    private CommandReply submit(Command command, long millis) {
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        cluster.replica.submit(command, reply::complete);
        return await(reply, millis);
    }

    private static <T> T await(CompletableFuture<T> future, long millis) {
        try {
            return future.get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }
}
