package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.HeartbeatProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the level after an update, which ends the possibility of a rollback. In a cluster the decision is a {@link Command.SetLevel}; a node
 * without one writes it to its {@link LevelStore}.
 *
 * <ol>
 *   <li>Each node persists a {@link Countdown}, and reports it in its heartbeats. It runs while all members are up and support the level. It
 *       counts ticks, so that neither a changed clock nor a suspended machine advances it.
 *   <li>An alarm announces the last hour.
 *   <li>The leader finalizes when every member is up, supports the level and has no time left. An operator skips only the wait.
 * </ol>
 *
 * Nothing of this is in the shared state, which the previous release must still read. Data below {@link BrokerState#ROLLBACK_LEVEL} gets no
 * countdown: it is raised to that level when the node begins to serve. Thread-safe.
 */
public final class Finalizer implements AlarmSource {
    /** The default of {@code node.finalize_after}. */
    public static final String DEFAULT_DELAY = "24h";

    private static final Logger LOG = LoggerFactory.getLogger(Finalizer.class);
    private static final long TICK_MILLIS = 1000;

    /** A restart repeats about this much of the countdown. */
    private static final long PERSIST_MILLIS = 10_000;

    private static final long RAISE_MILLIS = 2000;

    private static final Condition NOTICE = new Condition(
            AlarmKind.UPDATE,
            "finalization",
            "The update will be finalized within an hour, and cannot be rolled back afterwards."
                    + " To postpone that, raise node.finalize_after; see rmqttd cluster status");

    /** An older report may be from the node's previous build. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final long ownNode;
    private final Environment env;
    private final ScheduledExecutorService thread;
    private final StateReplica replica;
    private final Supplier<Membership> membership;
    private final Supplier<Optional<LogStatus>> log;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final AtomicBoolean isTicking = new AtomicBoolean();
    private volatile boolean isAnnounced;
    private volatile boolean hasBegun;
    private volatile int rollbackLevel = BrokerState.ROLLBACK_LEVEL;

    /** Written under the lock of this object. */
    private volatile Countdown countdown = Countdown.NOT_STARTED;

    private volatile LevelStore store = LevelStore.NONE;
    private volatile Duration delay = Duration.ZERO;
    private volatile Supplier<String> peerObstacle = () -> "";

    private record Report(long leftMillis, long nanos) {}

    Finalizer(
            long ownNode,
            Environment env,
            ScheduledExecutorService thread,
            StateReplica replica,
            Supplier<Membership> membership,
            Supplier<Optional<LogStatus>> log) {
        this.ownNode = ownNode;
        this.env = env;
        this.thread = thread;
        this.replica = replica;
        this.membership = membership;
        this.log = log;
    }

    /** Sets how long this node runs a new build before it agrees to finalize. */
    public synchronized void setDelay(Duration newDelay) {
        delay = newDelay;
        if (!countdown.equals(Countdown.NOT_STARTED) && countdown.delayMillis() != delay.toMillis()) {
            continueFrom(countdown);
        }
    }

    /** Sets what tells why the peers of a broadcast cluster prevent the finalization; it is empty if they do not. */
    public void waitForPeersWith(Supplier<String> obstacle) {
        peerObstacle = obstacle;
    }

    /** Called once, after {@link #setDelay} and before the node joins a cluster. */
    public void start(LevelStore newStore) {
        start(newStore, BrokerState.ROLLBACK_LEVEL);
    }

    /** The same with another rollback level, so that tests have a level to finalize from. */
    public synchronized void start(LevelStore newStore, int newRollbackLevel) {
        store = newStore;
        rollbackLevel = newRollbackLevel;
        continueFrom(store.countdown());
        tickLater();
    }

    /**
     * The node is about to admit clients. A standalone node raises old data now, and waits briefly for the disk. A node that waits for
     * its cluster leaves the level alone, because the earlier release may have to run again.
     */
    public void begin() {
        hasBegun = true;
        if (store.level() < rollbackLevel && isStandalone()) {
            env.await(raiseOldData().toCompletableFuture(), RAISE_MILLIS);
        }
    }

    private CompletionStage<Void> raiseOldData() {
        int old = store.level();
        return store.persist(rollbackLevel)
                .thenRun(() -> LOG.info("Raised the data from level {} to level {}", old, rollbackLevel));
    }

    /** The lowest level at which this node serves clients. */
    int rollbackLevel() {
        return rollbackLevel;
    }

    private synchronized void continueFrom(Countdown before) {
        countdown = before.withDelay(delay.toMillis());
        if (store.level() >= rollbackLevel && store.level() < BrokerState.LEVEL) {
            LOG.info(
                    "The update can be rolled back until it is finalized, after {} more seconds of uptime at the"
                            + " earliest (node.finalize_after); see rmqttd cluster status",
                    countdown.leftMillis() / 1000);
            persistCountdown();
        }
    }

    @Override
    public List<Condition> conditions() {
        return isAnnounced && store.level() < BrokerState.LEVEL ? List.of(NOTICE) : List.of();
    }

    /** The highest level for a cluster that this node founds. */
    int storedLevel() {
        return Math.min(store.level(), BrokerState.LEVEL);
    }

    private void tickLater() {
        if (store.level() < BrokerState.LEVEL && isTicking.compareAndSet(false, true)) {
            var unused = thread.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        isTicking.set(false);
        tickLater();
        if (store.level() < rollbackLevel) {
            if (hasBegun && isStandalone()) {
                inBackground(this::raiseOldData);
            }
            return;
        }
        long left = view().finalizesInMillis();
        boolean isRunning = left >= 0;
        announce(isRunning && left <= Countdown.NOTICE_MILLIS);
        if (left == 0 && isStandalone()) {
            inBackground(this::raise);
        } else if (isRunning) {
            countDown();
        }
        persistCountdown();
    }

    private void announce(boolean isDue) {
        if (isDue && !isAnnounced) {
            LOG.warn(NOTICE.text());
        }
        isAnnounced = isDue;
    }

    private synchronized void countDown() {
        countdown = countdown.minus(TICK_MILLIS, isAnnounced);
    }

    private void persistCountdown() {
        Countdown now = countdown;
        Countdown stored = store.countdown();
        if (stored.delayMillis() != now.delayMillis()
                || Math.abs(stored.leftMillis() - now.leftMillis()) >= PERSIST_MILLIS) {
            inBackground(() -> store.persist(now));
        }
    }

    /** With each heartbeat of a member. */
    void checkMember(LogStatus status) {
        // a new node learns only from its cluster that an update is not finalized
        tickLater();
        int level = replica.level();
        int toStore = Math.max(level, rollbackLevel);
        if (store.level() != toStore) {
            inBackground(() -> store.persist(toStore));
        }
        if (level < BrokerState.LEVEL && status.isLeader() && view().finalizesInMillis() == 0) {
            inBackground(this::raise);
        }
    }

    private void inBackground(Supplier<CompletionStage<Void>> action) {
        if (isBusy.compareAndSet(false, true)) {
            var unused = action.get().whenComplete((done, failure) -> {
                isBusy.set(false);
                if (failure != null) {
                    LOG.debug("Failed to persist the data level or its countdown; retrying", failure);
                }
            });
        }
    }

    void describe(HeartbeatProto.Builder heartbeat) {
        if (replica.level() < BrokerState.LEVEL) {
            heartbeat.setFinalizeInMillis(countdown.leftMillis());
        }
    }

    void onHeartbeat(long fromNode, HeartbeatProto heartbeat) {
        if (heartbeat.hasFinalizeInMillis()) {
            reports.put(fromNode, new Report(heartbeat.getFinalizeInMillis(), env.nanoTime()));
        }
    }

    private boolean isStandalone() {
        return membership.get() instanceof Membership.Standalone alone
                && !alone.hasLeft()
                && log.get().isEmpty();
    }

    /** The level that operators see. A standalone state stays at the first level, which says nothing about the node's data. */
    int level() {
        return membership.get() instanceof Membership.Member ? replica.level() : storedLevel();
    }

    /** The status; it may wait for the applier, so it is not for a loop. */
    UpdateView view() {
        boolean isMember = membership.get() instanceof Membership.Member;
        int level = level();
        if (level >= BrokerState.LEVEL) {
            return view(level, -1, "");
        } else if (level < rollbackLevel) {
            return view(level, -1, "this node does not serve clients at this level; its log says what it waits for");
        } else if (isStandalone()) {
            String obstacle = peerObstacle.get();
            return view(level, obstacle.isEmpty() ? countdown.leftMillis() : -1, obstacle);
        }
        List<LogStatus.Member> members = log.get().map(LogStatus::members).orElse(List.of());
        if (!isMember || members.isEmpty()) {
            return view(level, -1, "this node is not a member of its cluster now");
        }
        String obstacle = replica.with(state -> obstacle(state, members));
        return view(level, obstacle.isEmpty() ? millisLeft(members) : -1, obstacle);
    }

    private static UpdateView view(int level, long finalizesInMillis, String obstacle) {
        return new UpdateView(level, BrokerState.LEVEL, finalizesInMillis, obstacle);
    }

    /** A member that is down may have been rolled back, or may still be handing its sessions over. */
    private static String obstacle(BrokerState state, List<LogStatus.Member> members) {
        List<NodeRef> old = state.nodesBelow(BrokerState.LEVEL);
        if (!old.isEmpty()) {
            return "node " + old.get(0).id() + " runs an earlier release";
        }
        return members.stream()
                .map(LogStatus.Member::nodeId)
                .filter(member -> state.nodes().stream().noneMatch(node -> node.id() == member))
                .sorted()
                .findFirst()
                .map(member -> "node " + member + " is down")
                .orElse("");
    }

    /** A member that has not reported counts as one that has just been updated. */
    private long millisLeft(List<LogStatus.Member> members) {
        long left = countdown.leftMillis();
        for (LogStatus.Member member : members) {
            Report report = reports.get(member.nodeId());
            if (member.nodeId() != ownNode) {
                boolean isCurrent = report != null && env.nanoTime() - report.nanos < REPORT_NANOS;
                left = Math.max(left, report != null && isCurrent ? report.leftMillis : Math.max(1, delay.toMillis()));
            }
        }
        return left;
    }

    /** See {@link org.rmqtt.api.broker.BrokerRuntime#update}. */
    public CompletionStage<UpdateView> status() {
        return CompletableFuture.supplyAsync(this::view, thread);
    }

    /** See {@link org.rmqtt.api.broker.BrokerRuntime#finalizeUpdate}. */
    public CompletionStage<UpdateView> finalizeNow() {
        return status().thenCompose(view -> {
            if (!view.obstacle().isEmpty()) {
                return CompletableFuture.failedStage(
                        new IllegalStateException("the update cannot be finalized: " + view.obstacle()));
            }
            return view.isFinalized() ? status() : raise().thenCompose(done -> status());
        });
    }

    private CompletionStage<Void> raise() {
        CompletionStage<Void> raised = isStandalone() ? store.persist(BrokerState.LEVEL) : commit();
        return raised.thenRun(() -> LOG.info("Update finalized: the data is at level {} now", BrokerState.LEVEL));
    }

    private CompletionStage<Void> commit() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        replica.submit(new Command.SetLevel(BrokerState.LEVEL), reply -> {
            if (replica.level() >= BrokerState.LEVEL) {
                done.complete(null);
            } else {
                done.completeExceptionally(new IllegalStateException(
                        "the Raft log has not confirmed the finalization; check the status, and try again"));
            }
        });
        return done;
    }
}
