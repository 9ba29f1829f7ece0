package org.rmqtt.core.cluster.failover;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.replication.ReplicaPlacement;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Zones;

/** Decides when the {@link ReplicaPlacement} runs. It runs on the cluster's thread; any thread may request a run. */
public final class PlacementScheduler {
    private static final long RETRY_MILLIS = 20;

    /** Requested runs are at least this far apart, so that the inboxes of a failover share wake-ups and commands. */
    private static final long MIN_INTERVAL_MILLIS = 10;

    private final Environment env;
    private final StateReplica state;
    private final PeerHub hub;
    private final NodeJournal journal;
    private final Supplier<ReplicaPolicy> policy;
    private final ScheduledExecutorService thread;
    private final ReplicaPlacement placement;
    private final OutdatedReplicas outdated;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile boolean isMember;
    private volatile boolean isPaused;
    private volatile long lastRunNanos;
    private long lastRepairNanos;

    /** Whether the current command has changed a placement. Confined to the applier. */
    private boolean hasPlaced;

    PlacementScheduler(
            SessionServices services,
            StateReplica state,
            PeerHub hub,
            NodeJournal journal,
            ReplicaStore store,
            Supplier<ReplicaPolicy> policy,
            ScheduledExecutorService thread) {
        this.env = services.env();
        this.state = state;
        this.hub = hub;
        this.journal = journal;
        this.policy = policy;
        this.thread = thread;
        this.outdated = new OutdatedReplicas(store, state::clients);
        this.placement = new ReplicaPlacement(
                state::client,
                state::clients,
                new LocalPrimaries(services.registry()),
                services.log(),
                this::requestRun);
        this.lastRepairNanos = env.nanoTime();
        this.lastRunNanos = lastRepairNanos;
    }

    ReplicaPlacement placement() {
        return placement;
    }

    /** This node has installed the state of a cluster. */
    void start() {
        isMember = true;
        requestRun();
    }

    void stop() {
        isMember = false;
    }

    boolean isMember() {
        return isMember;
    }

    /** Pauses while this node has no network, because all other nodes then seem unresponsive. Any thread. */
    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    void placed(ClientRecord client) {
        outdated.check(client);
        placement.placed(client);
        hasPlaced = true;
    }

    void commandApplied() {
        if (hasPlaced) {
            hasPlaced = false;
            requestRun();
        }
    }

    void requestRun() {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(env.nanoTime() - lastRunNanos);
        schedule(Math.max(0, MIN_INTERVAL_MILLIS - elapsed));
    }

    private void schedule(long delayMillis) {
        if (isScheduled.compareAndSet(false, true)) {
            Future<?> unused = thread.schedule(this::runScheduled, delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void runScheduled() {
        lastRunNanos = env.nanoTime();
        isScheduled.set(false);
        run();
        if (!isPaused && placement.hasMore()) {
            schedule(RETRY_MILLIS);
        }
    }

    /** Finds followers for the under-replicated inboxes of this node. */
    public void run() {
        if (isPaused) {
            return;
        }
        if (isMember) {
            List<NodeRef> responsive =
                    hub.peers().stream().filter(node -> hub.hears(node.id())).toList();
            placement.look(hub.own(), responsive, new Zones(state.zones()), policy.get(), journal.clusterCapacity());
            outdated.review(journal.clusterCapacity(), responsive);
        } else {
            placement.forget();
            outdated.review(ClusterCapacity.AVAILABLE, List.of());
        }
    }

    /** Spreads replicas over zones and rebalances sessions, at a bounded rate. Call it with each heartbeat, before {@link #run}. */
    public void repair() {
        if (!isPaused && env.nanoTime() - lastRepairNanos >= TimeUnit.SECONDS.toNanos(1)) {
            lastRepairNanos = env.nanoTime();
            placement.repair(
                    env.batchLimit(ReplicaPlacement.REPAIRS_PER_ROUND), env.batchLimit(ReplicaPlacement.MIN_IMBALANCE));
        }
    }

    /** Runs the placement, and returns whether sessions would be lost with this node. */
    public boolean hasSoleReplicas() {
        run();
        return isMember && !hub.peers().isEmpty() && (placement.single() > 0 || placement.onlyHere() > 0);
    }
}
