package org.rmqtt.core.cluster.replication;

import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Zones;

/**
 * Maintains the {@link ReplicaPolicy} for each inbox of which this node is the primary. It finds replicas that are missing, silent or
 * gone, has other nodes catch up, and names those in the shared state. What is not urgent waits for {@link #repair}: replicas that
 * share a zone, and the offline sessions that a new node should have.
 *
 * <p>It has no thread: {@link #look}, {@link #proceed} and {@link #forget} are called by one at a time. What it hears
 * meanwhile, from the applier and as answers, waits for the next call.
 */
public final class ReplicaPlacement implements StateObserver {
    /** So many inboxes of this node get a replica in another zone at a time, and as many move to another node. */
    public static final int REPAIRS_PER_ROUND = 500;

    /** Nodes whose numbers of sessions differ by no more than this count as balanced. */
    public static final int MIN_IMBALANCE = 200;

    /** The repair waits until the nodes and their zones have been stable for so many rounds. */
    private static final int SETTLE_ROUNDS = 5;

    private final Function<String, ClientRecord> client;
    private final Supplier<Collection<ClientRecord>> clients;
    private final PrimaryInboxes led;
    private final Runnable wake;
    private final PlacementChanges changes;
    private final ZoneRepair zoneRepair = new ZoneRepair();
    private final SessionRebalancer rebalancer;

    /** Clients whose inbox has to be looked at, since its place has changed or something has failed. */
    private final Set<String> touched = ConcurrentHashMap.newKeySet();

    /** Those of which a commit waits for other replicas. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    private final Queue<Runnable> news = new ConcurrentLinkedQueue<>();
    private final Map<String, Lack> lacks = new HashMap<>();
    private NodeRef own;
    private Map<Long, NodeRef> nodes = Map.of();

    /** The last incarnation of each node that has responded. */
    private final Map<Long, NodeRef> seen = new HashMap<>();

    private int stableRounds;
    // written by the one who looks
    private volatile Placement placement = Placement.NONE;
    private volatile int single;
    private volatile int waiting;

    /** What an inbox of this node has not. */
    private enum Lack {
        SECOND_COPY,
        ANY_COPY
    }

    /**
     * A keeper that does nothing before the first look.
     *
     * @param client what the shared state says of a client, or null
     * @param clients all clients of the shared state
     * @param wake called on any thread when there is something for {@link #proceed}
     */
    public ReplicaPlacement(
            Function<String, ClientRecord> client,
            Supplier<Collection<ClientRecord>> clients,
            PrimaryInboxes led,
            StateLog log,
            Runnable wake) {
        this.client = client;
        this.clients = clients;
        this.led = led;
        this.wake = wake;
        this.changes = new PlacementChanges(led, log, this::hear, this::check, touched::add);
        this.rebalancer = new SessionRebalancer(client, clients, log);
    }

    private void hear(Runnable what) {
        news.add(what);
        wake.run();
    }

    // ---- the applier tells

    @Override
    public void placed(ClientRecord record) {
        touched.add(record.clientId());
    }

    @Override
    public void removed(ClientRecord record, Removal why) {
        if (record.inbox() != null) {
            touched.add(record.clientId());
        }
    }

    /** An inbox has been recovered or backfilled, so it can get other replicas or release its donors; any thread. */
    public void recheck(String clientId) {
        touched.add(clientId);
        wake.run();
    }

    /** A commit of an inbox waits, so it gets its replicas before the idle ones; any thread. */
    public void prioritize(String clientId) {
        awaited.add(clientId);
        wake.run();
    }

    // ---- looking

    /**
     * Looks at what has changed, and at everything if nodes have come or gone.
     *
     * @param newOwn this node in its present life
     * @param others the other nodes that are up and have been heard of lately
     */
    public void look(
            NodeRef newOwn, Collection<NodeRef> others, Zones zones, ReplicaPolicy policy, ClusterCapacity capacity) {
        if (!newOwn.equals(own)) {
            forget();
            own = newOwn;
        }
        Map<Long, NodeRef> now = new HashMap<>(Map.of(own.id(), own));
        others.stream()
                .filter(node -> capacity.of(node.id()) != Capacity.FAILED)
                .forEach(node -> now.put(node.id(), node));
        Placement next = new Placement(own.id(), new TreeSet<>(now.keySet()), zones, capacity, policy);
        if (!now.equals(nodes) || !next.equals(placement)) {
            placement = next;
            nodes = now;
            stableRounds = 0;
            rebalancer.replan();
            if (!seen.values().containsAll(now.values())) {
                seen.putAll(now);
                rebalancer.request();
            }
            touched.addAll(lacks.keySet());
            clients.get().stream().filter(this::isLedHere).forEach(this::placed);
        }
        for (Iterator<String> each = touched.iterator(); each.hasNext(); ) {
            String clientId = each.next();
            each.remove();
            check(clientId);
        }
        for (Iterator<String> each = awaited.iterator(); each.hasNext(); ) {
            String clientId = each.next();
            each.remove();
            check(clientId);
            changes.prioritize(clientId);
        }
        proceed();
    }

    /**
     * One round of the background repair; at most once a second, before a {@link #look}.
     *
     * @param limit see {@link #REPAIRS_PER_ROUND}
     * @param minImbalance see {@link #MIN_IMBALANCE}
     */
    public void repair(int limit, int minImbalance) {
        stableRounds = Math.min(SETTLE_ROUNDS, stableRounds + 1);
        if (own != null && stableRounds == SETTLE_ROUNDS) {
            zoneRepair.start(limit, touched::add);
            if (zoneRepair.size() == 0) {
                rebalancer.round(own, placement, limit, minImbalance);
            }
        }
    }

    /** The rules as of the last {@link #look}; any thread. */
    public Placement placement() {
        return placement;
    }

    /** Whether there is something to look at again. */
    public boolean hasMore() {
        return !touched.isEmpty();
    }

    private boolean isLedHere(ClientRecord record) {
        return record != null && record.inbox() != null && record.owner().equals(own);
    }

    private void check(String clientId) {
        ClientRecord record = client.apply(clientId);
        // read once: the applier may change it
        InboxPlace place = isLedHere(record) ? record.inbox() : null;
        if (place == null) {
            note(clientId, null);
            changes.forget(clientId);
            zoneRepair.finish(clientId);
            return;
        }
        long there = place.copies().stream().filter(nodes::containsKey).count();
        note(clientId, there > 1 ? null : there == 1 ? Lack.SECOND_COPY : Lack.ANY_COPY);
        if (led.isRecovering(clientId)) {
            changes.drop(clientId);
            return;
        }
        Set<Long> wanted = wanted(clientId, place);
        boolean isTooFew = wanted.size() < placement.policy().minReplicas() && !wanted.containsAll(place.copies());
        boolean isSettled = wanted.equals(Set.copyOf(place.copies()))
                && !changes.isUnsure(clientId, place.configuration())
                && (!place.isBackfilling() || led.isBackfilling(clientId));
        if (isTooFew || isSettled) {
            changes.drop(clientId);
        } else {
            changes.want(clientId, place.configuration(), wanted);
        }
    }

    private void note(String clientId, Lack lack) {
        Lack old = lack == null ? lacks.remove(clientId) : lacks.put(clientId, lack);
        single += (lack == Lack.SECOND_COPY ? 1 : 0) - (old == Lack.SECOND_COPY ? 1 : 0);
        waiting += (lack == Lack.ANY_COPY ? 1 : 0) - (old == Lack.ANY_COPY ? 1 : 0);
    }

    /** If only the zones call for other replicas, the inbox waits for its turn. */
    private Set<Long> wanted(String clientId, InboxPlace place) {
        boolean needsSpace = !placement.capacity().isAvailable() && led.needsSpace(clientId);
        Set<Long> current = Set.copyOf(place.copies());
        Set<Long> best = placement.replicas(clientId, place, needsSpace);
        if (best.equals(current)) {
            if (!place.isBackfilling()) {
                zoneRepair.finish(clientId);
            }
            return best;
        }
        Set<Long> sufficient = placement.zones().labels().isEmpty()
                ? best
                : placement.withoutZones().replicas(clientId, place, needsSpace);
        return sufficient.equals(current) && !zoneRepair.request(clientId) ? sufficient : best;
    }

    /** Goes on with what has come since. */
    public void proceed() {
        do {
            for (Runnable next = news.poll(); next != null; next = news.poll()) {
                next.run();
            }
            if (own != null) {
                changes.proceed(own, nodes);
            }
        } while (!news.isEmpty());
    }

    /** This node has no place in the cluster any more. */
    public void forget() {
        own = null;
        nodes = Map.of();
        placement = Placement.NONE;
        seen.clear();
        zoneRepair.clear();
        rebalancer.clear();
        lacks.clear();
        awaited.clear();
        single = 0;
        waiting = 0;
        changes.clear();
    }

    // ---- what operators see

    /** How many inboxes of this node have one copy only; any thread. */
    public int single() {
        return single;
    }

    /** How many inboxes of this node wait for a node that has a copy, since none is there; any thread. */
    public int waiting() {
        return waiting;
    }

    /** How many inboxes, also of other nodes, would have no copy that is there if this node went now. */
    public long onlyHere() {
        return clients.get().stream()
                .map(ClientRecord::inbox)
                .filter(place -> place != null
                        && place.copies().contains(own.id())
                        && place.copies().stream().filter(nodes::containsKey).count() == 1)
                .count();
    }
}
