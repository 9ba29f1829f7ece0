package org.rmqtt.core.cluster.failover;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.replication.BackfillScheduler;
import org.rmqtt.core.cluster.replication.LoopReplicator;
import org.rmqtt.core.cluster.replication.ReplicaJournal;
import org.rmqtt.core.cluster.replication.ReplicaPlacement;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.MemoryQuota;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InboxPlace;

/**
 * Owns the replicas of this node: a {@link LoopReplicator} per loop for the inboxes of which it is the primary, and the {@link ReplicaStore}
 * for those that it follows. Thread-safe, except where a method names its thread.
 */
public final class ReplicaManager {
    /** The messages of one recovered inbox may use the free memory divided by this. */
    private static final int MEMORY_PARTS = 64;

    private final long ownNode;
    private final NodeJournal journal;
    private final StateReplica state;
    private final PeerHub hub;
    private final LongSupplier freeMemory;
    private final SessionLosses losses;
    private final ReplicaStore store;
    private final ReplicaJournal stored;
    private final ContentLink link;
    private final EndedInboxes ended;
    private final PlacementScheduler scheduler;
    private final RecoveryQueue recoveries = new RecoveryQueue();
    private final LoopReplicator[] replicators;
    private volatile ReplicaPolicy policy = ReplicaPolicy.DEFAULT;

    /** {@code thread} is the cluster's thread. */
    public ReplicaManager(
            long ownNode,
            List<SessionLoop> loops,
            NodeDelivery delivery,
            SessionServices services,
            StateReplica state,
            PeerHub hub,
            SessionLosses losses,
            ScheduledExecutorService thread) {
        this.ownNode = ownNode;
        this.journal = delivery.journal();
        this.state = state;
        this.hub = hub;
        this.losses = losses;
        Environment env = services.env();
        MemoryBudget budget = delivery.on(loops.get(0)).memory().budget();
        freeMemory = () -> budget.hasPlenty() ? budget.free() : 0;
        store = new ReplicaStore(ownNode, journal, state::client, hub::isStateRewound, thread);
        stored = new ReplicaJournal(env, store, freeMemory, this::requestResend);
        link = new ContentLink(ownNode, hub, store, this::place, recoveries::get);
        ended = new EndedInboxes(ownNode, store, link, hub, services.registry().handovers(), thread);
        services.registry().handovers().setReplicas(ended);
        state.observeReplay(InboxMover.replayObserver(ended));
        scheduler = new PlacementScheduler(services, state, hub, journal, store, this::policy, thread);
        replicators = new LoopReplicator[loops.size()];
        TransferRate rate = new TransferRate(
                env, () -> env.batchLimit(Math.toIntExact(hub.settings().backfillRate())));
        for (SessionLoop loop : loops) {
            LoopReplicator replicator = new LoopReplicator(
                    loop,
                    journal,
                    new LoopLink(ownNode, loop, hub, state::client, this::policy),
                    new BackfillScheduler(env, loop, new LoopBackfillLink(this, loop, hub.progress()), rate));
            replicator.whenSpaceNeeded(scheduler.placement()::recheck);
            replicator.whenStalled(scheduler.placement()::prioritize);
            replicators[loop.index()] = replicator;
        }
        hub.whenSilenceChanges(() -> {
            onLoops(LoopReplicator::silenceChanged);
            scheduler.requestRun();
        });
    }

    /** Makes a session the primary of an inbox, with the records that it has; on its loop. */
    void lead(Session session, InboxPlace place) {
        Owner owner = Owner.ofInbox(place.id());
        InboxLog log = session.inbox().log();
        boolean isNew = log == null && session.epoch() == place.id() && place.id() == place.term();
        if (log == null) {
            log = InboxLog.committed(
                    RecordSet.empty(journal, owner),
                    session.context().delivery().persistence().journal());
        } else {
            log.records().assign(owner);
            log.touch();
        }
        // the replicas of a new session are as empty as it is
        List<Long> inSync = isNew ? place.copies() : List.of();
        session.replication()
                .lead(log, replicator(session.loop().index()).lead(session.clientId(), place, log, inSync));
    }

    /** Gives a session the followers that the shared state names; on its loop. */
    void updateFollowers(Session session) {
        InboxPlace place = place(session.clientId());
        if (place == null || session.isEnded() || session.residence().isReplaced()) {
            return;
        }
        ReplicaSet set = LocalPrimaries.replicasOf(session);
        if (set != null && set.term() == place.term()) {
            set.placed(place);
        } else if (!session.isReplicated() && place.term() == place.id() && session.epoch() < place.id()) {
            // the session is older than its replicas, and has always been here
            lead(session, place);
        }
    }

    /** Sets how many replicas the inboxes of this node need; the cluster's thread. */
    public void setPolicy(ReplicaPolicy newPolicy) {
        if (!newPolicy.equals(policy)) {
            policy = newPolicy;
            onLoops(LoopReplicator::policyChanged);
        }
    }

    /** A node is full, or has space again. */
    public void reviewCapacity() {
        onLoops(LoopReplicator::reviewCapacity);
        scheduler.requestRun();
    }

    /** The other nodes are reachable from now on: sends them the pending changes. */
    public void joined() {
        // a node may have restarted inside a snapshot
        hub.peers().forEach(peer -> onLoops(loop -> loop.restarted(peer.id())));
        onLoops(LoopReplicator::unblock);
    }

    private void requestResend() {
        LoopReplicator first = replicators[0];
        store.primaries().stream()
                .filter(node -> node != ownNode)
                .forEach(node -> first.loop().execute(() -> first.requestResend(node)));
    }

    void onLoops(Consumer<LoopReplicator> action) {
        for (LoopReplicator replicator : replicators) {
            replicator.loop().execute(() -> action.accept(replicator));
        }
    }

    /** The index may come from another node, so it wraps around. */
    LoopReplicator replicator(int loopIndex) {
        return replicators[Math.floorMod(loopIndex, replicators.length)];
    }

    InboxLoader newLoader() {
        return new InboxLoader(new MemoryQuota(freeMemory.getAsLong() / MEMORY_PARTS), true);
    }

    @Nullable
    InboxPlace place(String clientId) {
        ClientRecord client = state.client(clientId);
        return client == null ? null : client.inbox();
    }

    /** Whether the state names only this node for a client's inbox, and this node has no replica of it. Only before it joins. */
    public boolean hasNoReplica(ClientRecord client) {
        InboxPlace place = client.inbox();
        return place != null && place.copies().equals(List.of(ownNode)) && !store.has(place.id());
    }

    /** How many sessions wait for their recovery. */
    public int recovering() {
        return recoveries.size();
    }

    public long ownNode() {
        return ownNode;
    }

    public ReplicaPolicy policy() {
        return policy;
    }

    public NodeJournal journal() {
        return journal;
    }

    public ReplicaStore store() {
        return store;
    }

    /** The replicas of the {@link #store} in the journal. */
    public ReplicaJournal stored() {
        return stored;
    }

    public PlacementScheduler scheduler() {
        return scheduler;
    }

    public ReplicaPlacement placement() {
        return scheduler.placement();
    }

    RecoveryQueue recoveries() {
        return recoveries;
    }

    ContentLink link() {
        return link;
    }

    EndedInboxes ended() {
        return ended;
    }

    SessionLosses losses() {
        return losses;
    }

    PeerHub hub() {
        return hub;
    }
}
