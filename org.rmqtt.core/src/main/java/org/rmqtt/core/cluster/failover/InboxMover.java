package org.rmqtt.core.cluster.failover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.peer.PeerProgress;
import org.rmqtt.core.cluster.peer.QueuedMessages;
import org.rmqtt.core.cluster.replication.BackfillScheduler;
import org.rmqtt.core.cluster.replication.BackfillServer;
import org.rmqtt.core.cluster.replication.LoopReplicator;
import org.rmqtt.core.cluster.replication.Placement;
import org.rmqtt.core.cluster.replication.ReplicaJournal;
import org.rmqtt.core.cluster.replication.ReplicaPlacement;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.MemoryQuota;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.node.SessionMover;
import org.rmqtt.core.node.StateInstaller;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Zones;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.CopyChangeProto;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.QueuedProto;

/**
 * Lets sessions that have copies on other nodes follow their clients: what a session holds comes from any one of its copies, and the
 * node before has nothing more to say. Told by the applier before the routes change; the rest happens on the loops of the sessions.
 */
public final class InboxMover implements StateObserver, Inboxes, SessionMover {
    /** What could not be done is tried again after so long. */
    private static final long AGAIN_MILLIS = 20;

    /** The placement runs at most this often, so that the inboxes of a failover share its wake-ups and commands. */
    private static final long LOOK_INTERVAL_MILLIS = 10;

    /** The messages of one recovered inbox may take one part in so many of the free memory. */
    private static final int MEMORY_PARTS = 64;

    private final long ownNode;
    private final SessionRegistry registry;
    private final Function<String, LoopContext> homes;
    private final Function<String, ClientRecord> clients;
    private final NodeDelivery nodeDelivery;
    private final PeerHub hub;
    private final LongSupplier room;
    private final ReplicaStore store;
    private final OutdatedReplicas outdated;
    private final ReplicaJournal kept;
    private final LoopReplicator[] copies;
    private final ReplicaPlacement keeper;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean looksSoon = new AtomicBoolean();
    private final Map<Long, InboxRecovery> loading = new ConcurrentHashMap<>();
    private final RecoveryQueue line = new RecoveryQueue();
    private final ContentLink link;
    private final BackfillServer backfillServer;
    private final IntSupplier level;
    private final Supplier<Zones> zones;
    /** The cluster's thread. */
    private long lastRepairNanos;

    private final EndedInboxes ended;
    /** The level of which the sessions of this node have been told; the cluster's thread. */
    private int announcedLevel;
    /** The index of the commands that the applier has just finished. */
    private long appliedIndex;

    final SessionLosses losses;

    private final List<Runnable> afterwards = new ArrayList<>();
    private boolean hasPlaced;

    /** Whether this node follows the shared state of a cluster. */
    private volatile boolean isMember;

    private volatile long lastLookNanos;
    private volatile boolean rests;
    private volatile ReplicaPolicy policy = ReplicaPolicy.DEFAULT;

    /**
     * The mover of this node.
     *
     * @param homes the loop for the session of a client that comes without a connection
     * @param clients what is known of a client now, or null; any thread
     * @param allClients what is known of all
     * @param level the level of the shared state; any thread
     * @param zones those of the shared state; any thread
     * @param thread the cluster's thread, on which {@link #look} is called
     */
    public InboxMover(
            long ownNode,
            List<SessionLoop> loops,
            SessionRegistry registry,
            Function<String, LoopContext> homes,
            Function<String, ClientRecord> clients,
            Supplier<Collection<ClientRecord>> allClients,
            NodeDelivery nodeDelivery,
            PeerHub hub,
            LogSwitch log,
            SessionLosses losses,
            IntSupplier level,
            Supplier<Zones> zones,
            ScheduledExecutorService thread) {
        this.losses = losses;
        this.ownNode = ownNode;
        this.registry = registry;
        this.homes = homes;
        this.clients = clients;
        this.nodeDelivery = nodeDelivery;
        this.hub = hub;
        MemoryBudget budget = nodeDelivery.on(loops.get(0)).memory().budget();
        this.room = () -> budget.hasPlenty() ? budget.free() : 0;
        this.store = new ReplicaStore(ownNode, nodeDelivery.journal(), clients, hub::isStateRewound, thread);
        this.outdated = new OutdatedReplicas(store, allClients);
        this.level = level;
        this.zones = zones;
        this.backfillServer = new BackfillServer(ownNode, store);
        this.kept = new ReplicaJournal(nodeDelivery.journal().env(), store, room, this::requestResend);

        this.link = new ContentLink(ownNode, hub, store, this::place, this::loading);
        this.ended = new EndedInboxes(ownNode, store, link, thread);
        this.copies = new LoopReplicator[loops.size()];
        Environment env = hub.env();
        TransferRate rate = new TransferRate(
                env, () -> env.batchLimit(Math.toIntExact(hub.settings().backfillRate())));
        for (SessionLoop loop : loops) {
            copies[loop.index()] = new LoopReplicator(
                    loop,
                    nodeDelivery.journal(),
                    new LoopLink(ownNode, loop, hub, clients, () -> policy),
                    new BackfillScheduler(env, loop, new LoopBackfillLink(this, loop, hub.progress()), rate));
        }
        this.keeper = new ReplicaPlacement(clients, allClients, new LocalPrimaries(registry), log, this::lookSoon);
        for (LoopReplicator each : copies) {
            each.whenSpaceNeeded(keeper::recheck);
            each.whenStalled(keeper::prioritize);
        }
        this.thread = thread;
        this.lastLookNanos = nodeDelivery.journal().env().nanoTime();
        this.lastRepairNanos = lastLookNanos;
        hub.whenSilenceChanges(() -> {
            onLoops(LoopReplicator::silenceChanged);
            lookSoon();
        });
    }

    long ownNode() {
        return ownNode;
    }

    /** Ends a session whose content no node has. */
    void endLost(Session session, Runnable done) {
        losses.end(hub.own(), session.clientId(), session.epoch(), done);
    }

    ReplicaStore store() {
        return store;
    }

    /** The same copies in the journal of this node. */
    public ReplicaJournal kept() {
        return kept;
    }

    /** The journal of this node. */
    NodeJournal journal() {
        return nodeDelivery.journal();
    }

    InboxLoader newLoader() {
        return new InboxLoader(new MemoryQuota(room.getAsLong() / MEMORY_PARTS), true);
    }

    LoopReplicator on(SessionLoop loop) {
        return copies[loop.index()];
    }

    PeerProgress progress() {
        return hub.progress();
    }

    boolean hears(long node) {
        return node == ownNode || hub.hears(node);
    }

    /** Where the inbox of a client is kept, or null; any thread. */
    public InboxPlace place(String clientId) {
        ClientRecord client = clients.apply(clientId);
        return client == null ? null : client.inbox();
    }

    // ---- who keeps copies

    private void lookSoon() {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(journal().env().nanoTime() - lastLookNanos);
        lookIn(Math.max(0, LOOK_INTERVAL_MILLIS - elapsed));
    }

    private void lookIn(long millis) {
        if (looksSoon.compareAndSet(false, true)) {
            thread.schedule(this::lookAsAsked, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void lookAsAsked() {
        lastLookNanos = journal().env().nanoTime();
        looksSoon.set(false);
        look();
        if (!rests && keeper.hasMore()) {
            lookIn(AGAIN_MILLIS);
        }
    }

    /** Whether this node is without a network for a moment: then it is not the others that are silent. Any thread. */
    public void rest(boolean isResting) {
        rests = isResting;
    }

    /** The policy in effect; any thread. */
    public ReplicaPolicy policy() {
        return policy;
    }

    /** Sets how many replicas the inboxes of this node need; the cluster's thread. */
    public void setPolicy(ReplicaPolicy newPolicy) {
        if (!newPolicy.equals(policy)) {
            policy = newPolicy;
            onLoops(LoopReplicator::policyChanged);
        }
    }

    /** Repairs the inboxes of this node that lack replicas; the cluster's thread. */
    public void look() {
        if (rests) {
            return;
        }
        if (announcedLevel != level.getAsInt()) {
            announcedLevel = level.getAsInt();
            // a queue that has grown under an earlier release may get no further message
            registry.all().forEach(session -> session.loop().execute(session.inbox()::levelRaised));
        }
        if (isMember) {
            List<NodeRef> heard =
                    hub.peers().stream().filter(node -> hub.hears(node.id())).toList();
            keeper.look(hub.own(), heard, zones.get(), policy, journal().clusterCapacity());
            outdated.review(journal().clusterCapacity(), heard);
        } else {
            keeper.forget();
            outdated.review(ClusterCapacity.AVAILABLE, List.of());
        }
    }

    /** Spreads replicas over zones and rebalances sessions, at a bounded rate; with each heartbeat, before {@link #look}. */
    public void repair() {
        Environment env = journal().env();
        if (!rests
                && level.getAsInt() >= BrokerState.HAS_ZONES
                && env.nanoTime() - lastRepairNanos >= TimeUnit.SECONDS.toNanos(1)) {
            lastRepairNanos = env.nanoTime();
            keeper.repair(
                    env.batchLimit(ReplicaPlacement.REPAIRS_PER_ROUND), env.batchLimit(ReplicaPlacement.MIN_IMBALANCE));
        }
    }

    /** Where the data of this node belongs; any thread. */
    public Placement placement() {
        return keeper.placement();
    }

    /** A node is full, or has space again; any thread. */
    public void reviewCapacity() {
        onLoops(LoopReplicator::reviewCapacity);
        lookSoon();
    }

    /** Whether sessions would be gone with this node; the cluster's thread. */
    public boolean hasOnlyCopies() {
        look();
        return isMember && !hub.peers().isEmpty() && (keeper.single() > 0 || keeper.onlyHere() > 0);
    }

    /** Whether all nodes can do without the backlog of an inbox at first; any thread. */
    boolean backfills() {
        return level.getAsInt() >= BrokerState.BACKFILLS;
    }

    boolean retainsEndedInboxes() {
        return level.getAsInt() >= BrokerState.BACKFILLS_SHARED;
    }

    void backfilled(String clientId) {
        keeper.recheck(clientId);
    }

    // ---- sessions that begin here

    @Override
    public boolean areReplicated() {
        return true;
    }

    @Override
    public boolean begin(Session session) {
        ClientRecord client = clients.apply(session.clientId());
        InboxPlace place = client == null || client.owner().id() != ownNode ? null : client.inbox();
        if (place == null || session.epoch() < place.id() || session.residence().isRecovering()) {
            return false;
        }
        lead(session, place);
        return true;
    }

    @Override
    public List<Long> silentNodes() {
        // a claim only removes replicas, so it could leave too few
        return policy.minReplicas() > 1 ? List.of() : hub.silentNodes();
    }

    /** This node is the primary, with what the session holds. */
    private void lead(Session session, InboxPlace place) {
        Owner owner = Owner.ofInbox(place.id());
        InboxLog log = session.inbox().log();
        boolean beginsHere = log == null && session.epoch() == place.id() && place.id() == place.term();
        if (log == null) {
            log = InboxLog.committed(
                    RecordSet.empty(journal(), owner),
                    nodeDelivery.on(session.loop()).persistence().journal());
        } else {
            log.records().assign(owner);
            log.touch();
        }
        // the replicas of a session that has just begun are as empty as it is
        session.replication()
                .lead(
                        log,
                        on(session.loop())
                                .lead(session.clientId(), place, log, beginsHere ? place.copies() : List.of()));
    }

    // ---- what the shared state says

    @Override
    public void placed(ClientRecord client) {

        store.placed(client);
        outdated.check(client);
        keeper.placed(client);
        hasPlaced = true;
        Session session = client.owner().id() == ownNode ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop().execute(() -> placed(session));
        }
    }

    private void placed(Session session) {
        InboxPlace place = place(session.clientId());
        if (place == null || session.isEnded() || session.residence().isReplaced()) {
            return;
        }
        ReplicaSet inbox = LocalPrimaries.replicasOf(session);
        if (inbox != null && inbox.term() == place.term()) {
            inbox.placed(place);
        } else if (!session.isReplicated() && place.term() == place.id() && session.epoch() < place.id()) {
            // the session is older than its copies, and has always been here
            lead(session, place);
        }
    }

    /** A client has another node; {@code oldOwner} may be an earlier life of this one. */
    @Override
    public void moved(ClientRecord client, NodeRef oldOwner) {
        Session session = oldOwner.id() == ownNode ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.residence().disown();
        }
        if (client.inbox() == null) {
            // a node has joined with a newer connection of a clean client
            Optional.ofNullable(session).ifPresent(this::takeOver);
            return;
        }
        if (oldOwner.id() == ownNode) {
            leaves(client.inbox(), session);
        }
        if (client.owner().id() == ownNode) {
            comes(client, oldOwner.id());
        }
    }

    @Override
    public void takeOver(Session session) {
        registry.remove(session);
        session.loop().execute(() -> session.end(ReasonCode.SESSION_TAKEN_OVER, "the session ended on another node"));
    }

    private void leaves(InboxPlace place, Session session) {
        store.expect(place.id());
        if (session == null) {
            store.surrendered(place.id(), null);
            return;
        }
        registry.remove(session);
        SessionLoop home = session.loop();
        afterwards.add(() -> home.execute(() ->
                // a DISCONNECT that has come counts, even if nobody has read that yet
                home.afterInput(() -> store.surrendered(
                        place.id(), LocalPrimaries.surrender(session, "the client belongs to another node now")))));
    }

    private void comes(ClientRecord client, long before) {
        Optional.ofNullable(registry.get(client.clientId())).ifPresent(this::takeOver);
        // not the current index: if this node has just joined, others have sent messages here since the term began
        long term = client.inbox().term();
        Session session = Session.recovering(client.clientId(), homes.apply(client.clientId()), client.epoch(), term);
        registry.replace(session);
        StateInstaller.adopt(client, session);
        InboxRecovery next = new InboxRecovery(this, session, client.inbox(), before);
        loading.put(next.inbox(), next);
        nodeDelivery.on(session.loop()).persistence().journal().hasSessions();
        afterwards.add(() -> session.loop().execute(() -> {
            if (client.isOnline()) {
                next.begin();
            } else {
                line.add(next);
            }
        }));
    }

    void loaded(InboxRecovery done) {
        loading.remove(done.inbox(), done);
        line.next(done);
        if (done.isAwaited()) {
            keeper.prioritize(done.session().clientId());
        } else {
            keeper.recheck(done.session().clientId());
        }
    }

    /** Whether something is still wanted: not if the session waits for more by now, or there is no cluster any more. */
    boolean isLoading(InboxRecovery some) {
        return loading.get(some.inbox()) == some;
    }

    /** Nobody answers: others need not wait for that. */
    void isLate(InboxRecovery waiting) {
        line.next(waiting);
    }

    @Override
    public boolean hasMoved(String clientId, long index) {
        InboxPlace place = place(clientId);
        return place != null && place.term() > Math.max(index, place.id());
    }

    @Override
    public boolean isDisowned(String clientId) {
        ClientRecord client = clients.apply(clientId);
        // a record that the applier is still creating has no owner
        NodeRef owner = client == null ? null : client.owner();
        return owner == null || owner.id() != ownNode;
    }

    @Override
    public void hurry(Session session) {
        InboxPlace place = place(session.clientId());
        if (place != null) {
            line.hurry(session.clientId(), place.id());
        }
    }

    @Override
    public void prioritize(Session session) {
        InboxPlace place = place(session.clientId());
        InboxRecovery recovery = place == null ? null : loading.get(place.id());
        if (recovery != null && recovery.session() == session && !recovery.isAwaited()) {
            recovery.markAwaited();
            line.prioritize(recovery);
        }
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        if (client.inbox() != null) {
            if (why != Removal.NODE_LEFT && why != Removal.LOST && retainsEndedInboxes()) {
                retainForPrimary(client);
            }
            store.removed(client);
            keeper.removed(client, why);
            InboxRecovery lost = client.inbox().copies().isEmpty()
                    ? loading.get(client.inbox().id())
                    : null;
            if (lost != null && why == Removal.TERMINATED) {
                lost.session().loop().execute(() -> lost.session()
                        .end(
                                ReasonCode.UNSPECIFIED_ERROR,
                                "all replicas of the session are lost",
                                DropCause.STORAGE_FAILURE));
            }
        }
        Session session = why == Removal.NODE_LEFT ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop().execute(() -> Optional.ofNullable(LocalPrimaries.replicasOf(session))
                    .ifPresent(ReplicaSet::goOnAlone));
        }
    }

    private void retainForPrimary(ClientRecord client) {
        InboxPlace last = client.inbox();
        if (!EndedInboxes.mayLackEntries(last, client.owner().id())) {
            return;
        }
        Session session = registry.get(client.clientId());
        if (client.owner().id() != ownNode) {
            ended.retain(last);
        } else if (session != null) {
            afterwards.add(() -> ended.releaseWhenDrained(session, last, appliedIndex));
        }
    }

    @Override
    public void nodeUp(NodeRef node) {
        if (node.id() != ownNode) {
            afterwards.add(() -> onLoops(loop -> loop.restarted(node.id())));
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (node.id() != ownNode) {
            afterwards.add(() -> onLoops(loop -> loop.restarted(node.id())));
        }
    }

    private void onLoops(Consumer<LoopReplicator> action) {
        for (LoopReplicator loop : copies) {
            loop.loop().execute(() -> action.accept(loop));
        }
    }

    /**
     * What has to be told when the routes have changed: until then messages may still find a session here, and be taken for
     * accepted.
     */
    public StateObserver late() {
        return new StateObserver() {
            @Override
            public void end(long newIndex) {
                appliedIndex = newIndex;
                proceed();
                if (hasPlaced) {
                    hasPlaced = false;
                    lookSoon();
                }
            }
        };
    }

    private void proceed() {
        if (!afterwards.isEmpty()) {
            afterwards.forEach(Runnable::run);
            afterwards.clear();
        }
    }

    // ---- another state is behind the broker

    @Override
    public boolean install(ClientRecord client, Session session) {
        InboxPlace place = client.inbox();
        if (place == null) {
            return false;
        }

        // a snapshot tells no observer what has changed
        keeper.placed(client);
        boolean isHere = client.owner().id() == ownNode;
        if (session != null && isImportUnfinished(client)) {
            InboxPlace imported = new InboxPlace(place.id(), place.id(), place.id(), place.copies());
            session.loop().execute(() -> {
                if (!session.isEnded()
                        && !session.isReplicated()
                        && session.inbox().isPersistent()) {
                    lead(session, imported);
                }
            });
            leaves(place, session);
            if (isHere) {
                comes(client, ownNode);
            }
        } else if (isHere && session != null && isOfTerm(session, place)) {
            StateInstaller.adopt(client, session);
            session.loop().execute(() -> placed(session));
        } else if (isHere && session != null && !session.isReplicated() && (place.term() == place.id() || !isMember)) {
            // it has begun here, or this node brings it into the cluster
            StateInstaller.adopt(client, session);
            session.loop().execute(() -> {
                if (!session.isReplicated() && !session.isEnded()) {
                    lead(session, place);
                    placed(session);
                }
            });
        } else {
            if (session != null) {
                leaves(place, session);
            }
            if (isHere) {
                comes(client, ownNode);
            }
        }
        return true;
    }

    /**
     * Whether an earlier attempt to join has imported a session, and has ended before this node made it a replica. The standalone
     * session then has the only records of that inbox. The client may be null.
     */
    public boolean isImportUnfinished(ClientRecord client) {
        InboxPlace place = isMember || client == null ? null : client.inbox();
        return place != null && place.term() != place.id() && hasNoReplica(client);
    }

    /** Whether the state names only this node for a client's inbox, and this node has no replica of it. Only before it joins. */
    public boolean hasNoReplica(ClientRecord client) {
        InboxPlace place = client.inbox();
        return place != null && place.copies().equals(List.of(ownNode)) && !store.has(place.id());
    }

    private static boolean isOfTerm(Session session, InboxPlace place) {
        ReplicaSet replicas = LocalPrimaries.replicasOf(session);
        return replicas != null && replicas.term() == place.term()
                || session.residence().isOwnedSince(place.term());
    }

    /** All sessions are where they belong: what this node is not named for goes. */
    public void follow(BrokerState state, NodeRef own) {
        store.follow(state.clients(), own);
        proceed();
        isMember = true;
        lookSoon();
    }

    /** The other nodes can be reached from now on: what sessions had for them goes there. */
    public void joined() {
        // a node may have restarted inside a snapshot
        hub.peers().forEach(peer -> onLoops(loop -> loop.restarted(peer.id())));
        onLoops(LoopReplicator::unblock);
    }

    /** This node goes on without some clients. If nobody has taken them over, what their sessions hold stays here as a copy. */
    public void leaveBehind(List<ClientRecord> some) {
        for (ClientRecord client : some) {
            Session session = registry.get(client.clientId());
            if (session != null) {
                leaves(client.inbox(), session);
            }
        }
        proceed();
    }

    /** There is no cluster any more. */
    public void leave() {
        isMember = false;
        journal().setReplicated(false);
        loading.clear();
        line.clear();
        registry.all().forEach(session -> session.loop()
                .execute(() -> session.replication().continueStandalone()));
    }

    // ---- what other nodes say

    /** See {@link org.rmqtt.core.cluster.peer.PeerItems#onCopies}. */
    public void onCopies(CopiesProto changes, Runnable applied) {
        List<Long> waiting = null;
        for (CopyChangeProto change : changes.getChangesList()) {
            if (!store.take(change)) {
                waiting = waiting == null ? new ArrayList<>() : waiting;
                waiting.add(change.getInbox());
            }
        }
        if (waiting == null) {
            applied.run();
        } else {
            AtomicInteger open = new AtomicInteger(waiting.size());
            waiting.forEach(inbox -> store.afterSurrender(inbox, () -> {
                if (open.decrementAndGet() == 0) {
                    applied.run();
                }
            }));
        }
        if (changes.getResendTo() != 0) {
            onLoops(loop -> loop.resend(changes.getResendTo()));
        }
    }

    private void requestResend() {
        LoopReplicator first = copies[0];
        store.primaries().stream().filter(node -> node != ownNode).forEach(node -> first.loop()
                .execute(() -> first.requestResend(node)));
    }

    /** The way to what other nodes have of inboxes. */
    ContentLink link() {
        return link;
    }

    /** Another node asks for what sessions hold, or answers. */
    public void onContents(long fromNode, ContentsProto contents, LoopDelivery delivery) {
        BackfillProto backfill = contents.getBackfill();
        InboxPlace place = contents.hasBackfill() ? backfillPlace(contents) : null;
        if (!contents.hasBackfill()) {
            link.onContents(fromNode, contents, delivery.loop());
        } else if (backfill.getRelease()) {
            ended.release(contents.getInbox());
        } else if (backfill.getIsReply()) {
            LoopReplicator home = copies[Math.floorMod(backfill.getLoop(), copies.length)];
            home.loop().execute(() -> home.backfills()
                    .onReply(fromNode, contents.getInbox(), contents.getTerm(), backfill));
        } else if (place != null && place.id() == contents.getInbox() && place.term() == contents.getTerm()) {
            backfillServer.handle(
                    place,
                    backfill,
                    hub.lanes(delivery.loop()).bulkWindow(fromNode).chunkBytes(),
                    delivery.persistence().journal(),
                    reply -> link.replyToBackfill(delivery.loop(), fromNode, contents.getClientId(), place, reply));
        }
    }

    private InboxPlace backfillPlace(ContentsProto request) {
        InboxPlace last = request.getBackfill().getWantedCount() > 0 ? ended.fetchedFrom(request.getInbox()) : null;
        return last == null ? place(request.getClientId()) : last;
    }

    /** The session that waits for what an inbox has, or null. */
    private InboxRecovery loading(long inbox) {
        return loading.get(inbox);
    }

    /** A message has followed its client to the session that this node had at an index. */
    public void onFollow(FollowProto follow, long index, Message message, LoopDelivery delivery) {
        // if the client has moved on, the sender learns that before it counts the message as accepted
        delivery.persistence().track(message);
        Session session = registry.get(follow.getClientId());
        if (session != null && session.takes(index)) {
            QueuedProto entry = follow.getEntry();
            QoS qos = QueuedMessages.qos(entry);
            boolean retain = QueuedMessages.retain(entry);
            int[] ids = QueuedMessages.ids(entry.getSubscriptionIdsList());
            Share share = QueuedMessages.share(entry);
            delivery.after(session.loop(), message, () -> session.deliverFollowing(message, qos, retain, ids, share));
        }
    }

    /** How many sessions wait for their content; any thread. */
    public int recovering() {
        return loading.size();
    }
}
