package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.CopyChangeProto;
import org.rmqtt.wire.CopyRecordProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that this node holds as a follower. Each accepts changes of the current term only: once this node has applied the
 * start of a new term, the previous primary can commit nothing more. Thread-safe; nothing blocks.
 */
public final class ReplicaStore {
    /** A copy is what it was when the term began; so is that of a session that begins with the term. */
    static final int FOLLOW = 1;

    /** All records follow. */
    static final int ANEW = 2;

    /** So many records of a dropped replica are removed at a time. */
    private static final int CLEAR_AT_ONCE = 4096;

    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.copies.CopyStore");

    private final long ownNode;
    private final NodeJournal node;
    private final Function<String, ClientRecord> clients;

    private final BooleanSupplier isRewound;
    private final Executor cleaner;
    private final Map<Long, Place> places = new ConcurrentHashMap<>();
    /** The inbox of each client that has one. */
    private final Map<String, Long> latest = new ConcurrentHashMap<>();

    /** The last places of the sessions that have ended, and whose replicas stay until they are {@linkplain #release released}. */
    private final Map<Long, InboxPlace> retained = new ConcurrentHashMap<>();

    /** What there is of one inbox; guarded by the bin of {@link #places} that it is in. */
    private static final class Place {
        Replica held;
        Replica incoming;

        /** The {@link #incoming} replica if it is complete, and waits to inherit the backlog from a session that surrenders. */
        Replica heir;

        /** Sessions are still to give their records; who waits for them. */
        List<Runnable> surrender;

        /** How many: a client may have come and gone again before the loop of its first session gets to it. */
        int leaving;

        boolean isEmpty() {
            return held == null && incoming == null && surrender == null;
        }

        /** Whether the primary has sent the replica in this configuration: it may be about to name this node, and would not learn of a drop. */
        boolean isCurrent(InboxPlace now) {
            return Stream.of(held, incoming)
                    .anyMatch(each ->
                            each != null && each.term == now.term() && each.configuration >= now.configuration());
        }
    }

    /**
     * An empty store.
     *
     * @param clients looks up a client in the shared state, on any thread
     * @param isRewound whether the shared state is replaying its log, and so may not know a client yet
     * @param cleaner removes the records of large replicas that are dropped, so that the applier and the loops do not wait for that
     */
    public ReplicaStore(
            long ownNode,
            NodeJournal node,
            Function<String, ClientRecord> clients,
            BooleanSupplier isRewound,
            Executor cleaner) {
        this.isRewound = isRewound;
        this.cleaner = cleaner;
        this.ownNode = ownNode;
        this.node = node;
        this.clients = clients;
    }

    /** Whether this node has a replica of an inbox, or is about to get one. */
    public boolean has(long inbox) {
        return places.containsKey(inbox);
    }

    /** How many inboxes there are. */
    public int size() {
        return places.size();
    }

    /** The nodes that own the sessions of which this node has a replica. */
    public Set<Long> primaries() {
        return held().stream()
                .map(held -> held.clientId == null ? null : clients.apply(held.clientId))
                .filter(Objects::nonNull)
                .map(client -> client.owner().id())
                .collect(Collectors.toSet());
    }

    // ---- what a primary tells

    /**
     * Takes a change; whoever wants to know when it is on the disk asks the journal.
     *
     * @return false if the change takes effect only {@link #afterSurrender}, and must not be confirmed earlier
     */
    public boolean take(CopyChangeProto change) {
        boolean[] waits = new boolean[1];
        places.compute(change.getInbox(), (id, known) -> {
            Place place = known == null ? new Place() : known;
            take(place, change);
            waits[0] = place.heir != null;
            return place.isEmpty() ? null : place;
        });
        return !waits[0];
    }

    private void take(Place place, CopyChangeProto change) {
        Replica into = place.incoming != null && place.incoming.term == change.getTerm() ? place.incoming : place.held;
        String clientId = change.getBegin() == 0 && into != null ? into.clientId : change.getClientId();
        // what an earlier process has kept gets a name when its primary begins anew
        ClientRecord client = clientId == null || clientId.isEmpty() ? null : clients.apply(clientId);
        InboxPlace now = client == null ? null : client.inbox();
        if (now == null || now.id() != change.getInbox() || now.term() != change.getTerm()) {
            // the sender is not the primary any more, and is about to learn that
            return;
        }
        if (change.getBegin() == ANEW) {
            drop(place.incoming);
            place.incoming = new Replica(clientId, change.getInbox(), change.getTerm(), new RecordSet(node));
            into = place.incoming;
        } else if (change.getBegin() == FOLLOW) {
            if (into == null) {
                into = empty(clientId, now);
                place.held = into;
            }
            into.clientId = clientId;
            into.term = change.getTerm();
        }
        if (into == null || into.term != change.getTerm()) {
            // else it was removed from the replicas while the change was in flight
            if (now.copies().contains(ownNode)) {
                LOG.error("Ignored a change to the inbox of {}: this node has no replica of it", clientId);
            }
            return;
        }

        if (change.getBegin() != 0) {
            into.configuration = now.configuration();
        }
        apply(change, into);
        if (into == place.incoming && change.getWhole()) {
            if (place.surrender != null && lacksEntries(into.records)) {
                // the new primary may count on this node for the backlog, which its previous session still has
                place.heir = into;
            } else {
                completeIncoming(place, now);
            }
        }
    }

    private static boolean lacksEntries(RecordSet records) {
        return records.next(RecordKind.ABSENT, 1) != RecordSet.NONE;
    }

    private void completeIncoming(Place place, InboxPlace now) {
        supersede(place, place.incoming.records, now);
        place.held = place.incoming;
        place.incoming = null;
    }

    /** The last session has surrendered. If the term has ended meanwhile, its records stay the replica. */
    private void completeHeir(Place place) {
        Replica heir = place.heir;
        place.heir = null;
        ClientRecord client = heir == null || heir != place.incoming ? null : clients.apply(heir.clientId);
        InboxPlace now = client == null ? null : client.inbox();
        if (now != null && now.id() == heir.id && now.term() == heir.term) {
            completeIncoming(place, now);
        }
    }

    /** Completes a new set with the backlog of the replica that this node holds, and drops that. */
    private void supersede(Place place, RecordSet records, InboxPlace now) {
        if (place.held != null
                && lacksEntries(records)
                && !(place.held.records.mayBeDamaged() && hasOtherSource(now))) {
            records.inherit(
                    place.held.records, place.held.term == now.term() ? Long.MAX_VALUE : now.validUpTo(ownNode));
        }
        // first: a crash leaves either the replica that this node had, or all of the new one
        records.assign(Owner.ofInbox(now.id()));
        drop(place.held);
        place.held = null;
    }

    /** Whether another node has had the backlog; if not, records that may be damaged are the last resort. */
    private boolean hasOtherSource(InboxPlace now) {
        return now.isBackfilling()
                ? now.donors().stream().anyMatch(donor -> donor.node() != ownNode && donor.upTo() > 0)
                : now.copies().stream().anyMatch(copy -> copy != ownNode);
    }

    /** This node becomes the primary with a set that takes the place of its replica. */
    public void supersede(RecordSet records, InboxPlace now) {
        places.compute(now.id(), (id, known) -> {
            Place place = known == null ? new Place() : known;
            supersede(place, records, now);
            drop(place.incoming);
            place.incoming = null;
            return place.isEmpty() ? null : place;
        });
    }

    private Replica empty(String clientId, InboxPlace place) {
        return new Replica(clientId, place.id(), place.term(), RecordSet.empty(node, Owner.ofInbox(place.id())));
    }

    private static void apply(CopyChangeProto change, Replica into) {
        for (CopyRecordProto record : change.getRecordsList()) {
            into.records.add(record);
        }
        for (long number : change.getDroppedList()) {
            into.version += into.records.remove(number) ? 1 : 0;
        }
    }

    private void drop(Replica replica) {
        if (replica != null && replica.records.clear(node.env().batchLimit(CLEAR_AT_ONCE))) {
            cleaner.execute(() -> drop(replica));
        }
    }

    // ---- this node becomes a primary, or is one no more

    /**
     * A session of this node is about to give its records; before anybody can know that another node is the primary.
     *
     * @param inbox the inbox
     */
    public void expect(long inbox) {
        places.compute(inbox, (id, known) -> {
            Place place = known == null ? new Place() : known;
            place.surrender = place.surrender == null ? new ArrayList<>(1) : place.surrender;
            place.leaving++;
            return place;
        });
    }

    /** The session has handed over its records; {@code replica} is null if it had none. */
    public void surrendered(long inbox, Replica replica) {
        if (replica != null && replica.id != inbox) {
            // the client has been imported with another inbox
            drop(replica);
            keep(inbox, null);
        } else {
            keep(inbox, replica);
        }
    }

    private void keep(long inbox, Replica held) {
        List<Runnable> waiting = new ArrayList<>();
        places.compute(inbox, (id, known) -> {
            Place place = known == null ? new Place() : known;
            if (place.surrender != null && --place.leaving == 0) {
                waiting.addAll(place.surrender);
                place.surrender = null;
            }
            if (held != null && isReplaced(held)) {
                drop(held);
            } else if (held != null && place.held != null && place.held.term > held.term) {
                // the next primary has been quicker
                assert !lacksEntries(place.held.records) : "the only records of a backlog may be dropped";
                drop(held);
            } else if (held != null) {
                drop(place.held);
                place.held = held;
            }
            if (place.surrender == null) {
                completeHeir(place);
            }
            return place.isEmpty() ? null : place;
        });
        waiting.forEach(Runnable::run);
        settle(inbox, held == null ? null : held.clientId);
    }

    /** Whether a later primary has dropped this node from the replicas already, so that no command will remove these records. */
    private boolean isReplaced(Replica replica) {
        ClientRecord client =
                isRewound.getAsBoolean() || replica.clientId == null ? null : clients.apply(replica.clientId);
        InboxPlace now = client == null ? null : client.inbox();
        return now != null && now.id() == replica.id && now.term() > replica.term && now.isDroppedBy(ownNode);
    }

    /** Runs an action, on any thread, when no previous session of this node has records of an inbox any more. */
    public void afterSurrender(long inbox, Runnable action) {
        boolean[] waits = new boolean[1];
        places.computeIfPresent(inbox, (id, place) -> {
            waits[0] = place.surrender != null && place.surrender.add(() -> afterSurrender(id, action));
            return place;
        });
        if (!waits[0]) {
            action.run();
        }
    }

    /**
     * Takes a snapshot of a replica for the primary of a term that this node has applied.
     *
     * @param listsBacklog whether the primary gets only the numbers of the backlog's entries
     * @param taker gets it on any thread, after a previous session of this node has surrendered; null if there is no replica
     */
    public void snapshot(long inbox, boolean listsBacklog, Consumer<ReplicaSnapshot> taker) {
        ReplicaSnapshot[] found = new ReplicaSnapshot[1];
        boolean[] waits = new boolean[1];
        places.computeIfPresent(inbox, (id, place) -> {
            if (place.surrender != null) {
                place.surrender.add(() -> snapshot(id, listsBacklog, taker));
                waits[0] = true;
            } else if (place.held != null) {
                found[0] = new ReplicaSnapshot(this, place.held, new Portion(node.env()), listsBacklog);
            }
            return place;
        });
        if (!waits[0]) {
            taker.accept(found[0]);
        }
    }

    /** Works on the replica of an inbox under its lock; false if there is none. */
    boolean access(long inbox, Predicate<Replica> action) {
        boolean[] result = new boolean[1];
        places.computeIfPresent(inbox, (id, place) -> {
            result[0] = place.held != null && action.test(place.held);
            return place;
        });
        return result[0];
    }

    /** Hands the records of a replica to a session of this node; null if the replica has changed since the snapshot. */
    public RecordSet promote(ReplicaSnapshot snapshot) {
        RecordSet[] records = new RecordSet[1];
        places.computeIfPresent(snapshot.inbox(), (id, place) -> {
            if (snapshot.isOf(place.held)) {
                records[0] = place.held.records;
                place.held = null;
                drop(place.incoming);
                place.incoming = null;
            }
            return place.isEmpty() ? null : place;
        });
        return records[0];
    }

    Journal journal() {
        return node.readable();
    }

    // ---- what the shared state says

    /** The copies of an inbox have changed: what two others keep is thrown away, and so is what an earlier session held. */
    public void placed(ClientRecord client) {
        InboxPlace place = client.inbox();
        Long known = place == null ? null : latest.put(client.clientId(), place.id());
        if (known != null && known != place.id()) {
            forget(known);
        }
        if (client.inbox() != null && client.inbox().isDroppedBy(ownNode)) {
            forget(client.inbox().id());
        } else if (place != null) {
            begin(client);
        }
    }

    /** The second node of a session that begins has all of it, which is nothing: also if the primary dies before it says so. */
    private void begin(ClientRecord client) {
        InboxPlace place = client.inbox();
        if (place.isAsBegun()
                && client.owner().id() != ownNode
                && place.copies().contains(ownNode)) {
            restore(empty(client.clientId(), place));
        }
    }

    /** Drops a replica that has arrived after its session has ended. After a replay of the log, {@link #follow} does that. */
    private void settle(long inbox, String clientId) {
        ClientRecord client = clientId == null ? null : clients.apply(clientId);
        if (clientId != null
                && !isRewound.getAsBoolean()
                && (client == null || client.inbox() == null || client.inbox().id() != inbox)) {
            forget(inbox);
        }
    }

    /** A session is over. */
    public void removed(ClientRecord client) {
        latest.remove(client.clientId());
        forget(client.inbox().id());
    }

    /** A session is about to be {@link #removed}, but its entries may still be needed for its shared groups. */
    public void retain(InboxPlace last) {
        retained.put(last.id(), last);
    }

    /** The last place of an inbox that is retained; otherwise null. */
    public InboxPlace retained(long inbox) {
        return retained.get(inbox);
    }

    /** Whether the replica of an inbox has entries, or is about to get those of a session. */
    public boolean mayHaveEntries(long inbox) {
        boolean[] result = new boolean[1];
        places.computeIfPresent(inbox, (id, place) -> {
            result[0] = place.surrender != null
                    || (place.held != null
                            && (place.held.records.next(RecordKind.ENTRY, 1) != RecordSet.NONE
                                    || lacksEntries(place.held.records)));
            return place;
        });
        return result[0];
    }

    /** Persists that the session of a replica has ended, so that the next process does not drop it as outdated. */
    public void markRetained(Owner ended) {
        access(ended.inbox(), held -> {
            held.records.assign(ended);
            return true;
        });
    }

    /** Takes the replica of a session that has ended out of the store; null if there is none. */
    public RecordSet takeRetained(long inbox) {
        RecordSet[] records = new RecordSet[1];
        retained.remove(inbox);
        places.computeIfPresent(inbox, (id, place) -> {
            records[0] = place.held == null ? null : place.held.records;
            place.held = null;
            return clear(place);
        });
        return records[0];
    }

    /** Drops the replica of an inbox if it is retained. */
    public void release(long inbox) {
        if (retained.remove(inbox) != null) {
            forget(inbox);
        }
    }

    /** What there is of an inbox is of no use any more. */
    public void forget(long inbox) {
        if (retained.containsKey(inbox)) {
            return;
        }
        places.computeIfPresent(inbox, (id, place) -> clear(place));
    }

    /** Drops the records of an inbox; returns null if nothing else is pending for it. */
    private Place clear(Place place) {
        drop(place.held);
        drop(place.incoming);
        place.held = null;
        place.incoming = null;
        return place.isEmpty() ? null : place;
    }

    // ---- for the journal

    /** What an earlier process has kept; nothing if there is a copy by now. */
    void restore(Replica held) {
        places.compute(held.id, (id, known) -> {
            Place place = known == null ? new Place() : known;
            if (place.isEmpty()) {
                place.held = held;
            } else {
                drop(held);
            }
            return place;
        });
    }

    /** The copies that there are. */
    List<Replica> held() {
        List<Replica> all = new ArrayList<>();
        places.keySet()
                .forEach(inbox -> places.computeIfPresent(inbox, (id, place) -> {
                    if (place.held != null) {
                        all.add(place.held);
                    }
                    return place;
                }));
        return all;
    }

    /** Changes where the records of all replicas are, also of those that are being filled. */
    void relocateAll(Consumer<RecordSet> action) {
        places.keySet()
                .forEach(inbox -> places.computeIfPresent(inbox, (id, place) -> {
                    Stream.of(place.held, place.incoming)
                            .filter(Objects::nonNull)
                            .forEach(replica -> {
                                replica.version++;
                                action.accept(replica.records);
                            });
                    return place;
                }));
    }

    /** Changes where the records of one replica are, unless it has been replaced. */
    void relocate(Replica replica, Consumer<RecordSet> action) {
        places.computeIfPresent(replica.id, (id, place) -> {
            if (place.held == replica) {
                action.accept(replica.records);
            }
            return place;
        });
    }

    // ---- this node comes into the cluster

    /**
     * This node follows the shared state from now on. A replica that two others have replaced is dropped; any other may be the last resort.
     *
     * @return the inboxes that the state does not know, and whose entries are dropped
     */
    public List<Long> follow(Collection<ClientRecord> all, NodeRef own) {
        // this may be another cluster, whose inboxes have the same ids
        retained.clear();
        Map<Long, ClientRecord> known = new HashMap<>();
        all.stream()
                .filter(client -> client.inbox() != null)
                .forEach(client -> known.put(client.inbox().id(), client));
        List<Long> unknown = places.keySet().stream()
                .filter(inbox -> !known.containsKey(inbox) && mayHaveEntries(inbox))
                .toList();
        for (long inbox : List.copyOf(places.keySet())) {
            ClientRecord client = known.get(inbox);
            places.computeIfPresent(
                    inbox,
                    (id, place) ->
                            client == null || client.inbox().isDroppedBy(ownNode) && !place.isCurrent(client.inbox())
                                    ? clear(place)
                                    : place);
        }
        // these began while this node was joining, or inside a snapshot
        known.values().stream()
                .filter(client -> client.inbox().id() > own.incarnation())
                .forEach(client -> begin(client));
        return unknown;
    }

    /**
     * Drops the outdated records of a session whose primary is its only replica. They would otherwise stay as the last resort.
     *
     * @param inbox the id of the session's inbox
     */
    public void dropOutdated(String clientId, long inbox) {
        places.computeIfPresent(inbox, (id, place) -> {
            // read under the lock, because the primary may begin to fill this node at any time
            ClientRecord client = isRewound.getAsBoolean() ? null : clients.apply(clientId);
            InboxPlace now = client == null ? null : client.inbox();
            boolean isOutdated = now != null
                    && now.id() == id
                    && now.copies().equals(List.of(client.owner().id()))
                    && now.validUpTo(ownNode) == 0
                    && !place.isCurrent(now);
            return isOutdated ? clear(place) : place;
        });
    }
}
