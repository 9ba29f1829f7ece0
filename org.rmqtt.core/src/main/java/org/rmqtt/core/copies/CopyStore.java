package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.CopyChangeProto;
import org.rmqtt.wire.CopyRecordProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of inboxes that this node keeps for their primaries. Each takes changes of the present term only: once this node has
 * applied that another one has begun, the primary before gets nothing kept here any more. Thread-safe; nothing blocks.
 */
public final class CopyStore {
    /** A copy is what it was when the term began; so is that of a session that begins with the term. */
    static final int FOLLOW = 1;

    /** All records follow. */
    static final int ANEW = 2;

    /** The messages of one inbox may take one of so many parts of the memory that is free when they are brought back. */
    private static final int PARTS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(CopyStore.class);

    private final NodeJournal node;
    private final Function<String, ClientRecord> clients;
    private final LongSupplier room;
    private final Map<Long, Place> places = new ConcurrentHashMap<>();
    /** The inbox of each client that has one. */
    private final Map<String, Long> latest = new ConcurrentHashMap<>();

    /** What there is of one inbox; guarded by the bin of {@link #places} that it is in. */
    private static final class Place {
        HeldInbox held;
        HeldInbox incoming;

        /** Sessions are still to give their records; who waits for them. */
        List<Runnable> surrender;

        /** How many: a client may have come and gone again before the loop of its first session gets to it. */
        int leaving;

        boolean isEmpty() {
            return held == null && incoming == null && surrender == null;
        }
    }

    /**
     * A store that is empty.
     *
     * @param clients what this node knows of a client now, or null; any thread
     * @param room how many bytes of memory are free for what is brought back; any thread
     */
    public CopyStore(NodeJournal node, Function<String, ClientRecord> clients, LongSupplier room) {
        this.node = node;
        this.room = room;
        this.clients = clients;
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

    /** Takes a change; whoever wants to know when it is on the disk asks the journal. */
    public void take(CopyChangeProto change) {
        places.compute(change.getInbox(), (id, known) -> {
            Place place = known == null ? new Place() : known;
            take(place, change);
            return place.isEmpty() ? null : place;
        });
    }

    private void take(Place place, CopyChangeProto change) {
        HeldInbox into =
                place.incoming != null && place.incoming.term == change.getTerm() ? place.incoming : place.held;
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
            place.incoming = new HeldInbox(clientId, change.getInbox(), HeldInbox.newSet(), change.getTerm());
            into = place.incoming;
        } else if (change.getBegin() == FOLLOW) {
            if (into == null) {
                into = new HeldInbox(clientId, change.getInbox(), HeldInbox.FIRST_SET, change.getTerm());
                place.held = into;
            }
            into.clientId = clientId;
            into.term = change.getTerm();
        }
        if (into == null || into.term != change.getTerm()) {
            LOG.error("a change of the inbox of {} has come that this node has no copy of", clientId);
            return;
        }

        apply(change, into);
        if (into == place.incoming && change.getWhole()) {
            Journal journal = node.current();
            if (journal != null) {
                into.mark = journal.append(OwnRecord.mark(into.id, into.set));
            }
            drop(place.held);
            place.held = into;
            place.incoming = null;
        }
    }

    private void apply(CopyChangeProto change, HeldInbox into) {
        Journal journal = node.current();
        for (CopyRecordProto record : change.getRecordsList()) {
            ByteString bytes = record.getRecord();
            if (journal == null) {
                into.add(record.getNumber(), 0, bytes.toByteArray());
            } else {
                long own = journal.append(new OwnRecord(into.id, record.getNumber(), into.set, bytes::toByteArray));
                into.add(record.getNumber(), own, null);
            }
        }
        for (long number : change.getDroppedList()) {
            drop(into.remove(number));
        }
    }

    private void drop(HeldInbox.Entry entry) {
        Journal journal = node.current();
        if (entry != null && entry.own() != 0 && journal != null) {
            journal.drop(entry.own());
        }
    }

    private void drop(HeldInbox held) {
        if (held != null) {
            held.entries().forEach(this::drop);
            Journal journal = node.current();
            if (held.mark != 0 && journal != null) {
                journal.drop(held.mark);
            }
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

    /** The session has given them; null if it had none. */
    public void surrendered(long inbox, LedInbox led) {
        keep(inbox, led == null || led.hasEnded() ? null : led.surrender());
    }

    private void keep(long inbox, HeldInbox held) {
        List<Runnable> waiting = new ArrayList<>();
        places.compute(inbox, (id, known) -> {
            Place place = known == null ? new Place() : known;
            if (place.surrender != null && --place.leaving == 0) {
                waiting.addAll(place.surrender);
                place.surrender = null;
            }
            if (held != null && place.held != null && place.held.term > held.term) {
                // the next primary has been quicker
                drop(held);
            } else if (held != null) {
                drop(place.held);
                place.held = held;
            }
            return place.isEmpty() ? null : place;
        });
        waiting.forEach(Runnable::run);
        settle(inbox, held == null ? null : held.clientId);
    }

    /**
     * Gives a copy to a session of this node; null if there is none. Called back on any thread, when the session before has given
     * what it had; not at all if the journal that has it is away. The copy stays until it is {@linkplain #release released}: another node
     * may be the primary by then.
     */
    public void look(long inbox, Consumer<StoredInbox> taker) {
        find(inbox, copy -> {
            if (copy == null) {
                taker.accept(null);
                return;
            }
            FoundRecords found =
                    new FoundRecords(node, inbox, copy.held().set, copy.held().mark, room.getAsLong() / PARTS);
            Map<Long, Long> numbers = new HashMap<>();
            for (HeldInbox.Entry entry : copy.entries()) {
                if (entry.own() == 0) {
                    found.add(entry.number(), UnsafeByteOperations.unsafeWrap(entry.bytes()), null, 0);

                } else {
                    numbers.put(entry.own(), entry.number());
                }
            }
            Journal journal = node.current();
            if (numbers.isEmpty()) {
                found.finish(taker);
            } else if (journal != null) {
                OwnRecord.read(
                        journal,
                        numbers.keySet().stream().mapToLong(own -> own).sorted().toArray(),
                        (own, content) -> found.add(numbers.get(own), content, journal, own),
                        () -> found.finish(taker));
            }
        });
    }

    /** What is about to come from another node for a session of this node. */
    public FoundRecords incoming(long inbox) {
        return new FoundRecords(node, inbox, HeldInbox.newSet(), 0, room.getAsLong() / PARTS);
    }

    /** The records of a copy are a session's now. */
    public void release(long inbox) {
        places.computeIfPresent(inbox, (id, place) -> {
            place.held = null;
            drop(place.incoming);
            place.incoming = null;
            return place.isEmpty() ? null : place;
        });
    }

    /**
     * What there is of a copy at one moment.
     *
     * @param removed how many records had been taken out before
     */
    record Snapshot(HeldInbox held, List<HeldInbox.Entry> entries, int removed) {}

    private void find(long inbox, Consumer<Snapshot> taker) {
        Snapshot[] found = new Snapshot[1];
        boolean[] waits = new boolean[1];
        places.computeIfPresent(inbox, (id, place) -> {
            if (place.surrender != null) {
                place.surrender.add(() -> find(id, taker));
                waits[0] = true;
                return place;
            }
            HeldInbox held = place.held;
            found[0] = held == null ? null : new Snapshot(held, held.entries(), held.removed());
            return place;
        });
        if (!waits[0]) {
            taker.accept(found[0]);
        }
    }

    /** Gives the records of a copy to the primary of a term that this node has applied; null if there is no copy. Any thread. */
    public void contents(long inbox, Consumer<CopyParts> taker) {
        find(inbox, copy -> taker.accept(copy == null ? null : new CopyParts(this, copy)));
    }

    /** Whether all that there was of a copy is still there. */
    boolean isStill(Snapshot copy) {
        boolean[] is = new boolean[1];
        places.computeIfPresent(copy.held().id, (id, place) -> {
            is[0] = place.held == copy.held() && place.held.removed() == copy.removed();
            return place;
        });
        return is[0];
    }

    Journal journal() {
        return node.current();
    }

    // ---- what the shared state says

    /** The copies of an inbox have changed: what two others keep is thrown away, and so is what an earlier session held. */
    public void placed(ClientRecord client, long ownNode) {
        InboxPlace place = client.inbox();
        Long known = place == null ? null : latest.put(client.clientId(), place.id());
        if (known != null && known != place.id()) {
            forget(known);
        }
        if (client.inbox() != null && client.inbox().isDroppedBy(ownNode)) {
            forget(client.inbox().id());
        } else if (place != null) {
            begin(client, ownNode);
        }
    }

    /** The second node of a session that begins has all of it, which is nothing: also if the primary dies before it says so. */
    private void begin(ClientRecord client, long ownNode) {
        InboxPlace place = client.inbox();
        if (place.isAsBegun()
                && client.owner().id() != ownNode
                && place.copies().contains(ownNode)) {
            restore(new HeldInbox(client.clientId(), place.id(), HeldInbox.FIRST_SET, place.term()));
        }
    }

    /** A copy that came in while the state has changed may be one too many. */
    private void settle(long inbox, String clientId) {
        ClientRecord client = clientId == null ? null : clients.apply(clientId);
        if (clientId != null
                && (client == null || client.inbox() == null || client.inbox().id() != inbox)) {
            forget(inbox);
        }
    }

    /** A session is over. */
    public void removed(ClientRecord client) {
        latest.remove(client.clientId());
        forget(client.inbox().id());
    }

    /** What there is of an inbox is of no use any more. */
    public void forget(long inbox) {
        places.computeIfPresent(inbox, (id, place) -> {
            drop(place.held);
            drop(place.incoming);
            place.held = null;
            place.incoming = null;
            return place.isEmpty() ? null : place;
        });
    }

    // ---- for the journal

    /** What an earlier process has kept; nothing if there is a copy by now. */
    void restore(HeldInbox held) {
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
    List<HeldInbox> held() {
        List<HeldInbox> all = new ArrayList<>();
        places.keySet()
                .forEach(inbox -> places.computeIfPresent(inbox, (id, place) -> {
                    if (place.held != null) {
                        all.add(place.held);
                    }
                    return place;
                }));
        return all;
    }

    /** Puts others in the places of all copies, also of those that are being filled; they hold the same. */
    void replaceAll(BiFunction<HeldInbox, Boolean, HeldInbox> operator) {
        places.keySet().forEach(inbox -> replace(inbox, operator));
    }

    /**
     * The same for one inbox.
     *
     * @param operator gets a copy, and whether it is whole
     */
    void replace(long inbox, BiFunction<HeldInbox, Boolean, HeldInbox> operator) {
        places.computeIfPresent(inbox, (id, place) -> {
            place.held = place.held == null ? null : operator.apply(place.held, true);
            place.incoming = place.incoming == null ? null : operator.apply(place.incoming, false);
            return place;
        });
    }

    // ---- this node comes into the cluster

    /** This node follows the shared state from now on: what it is not named for goes. */
    public void follow(Collection<ClientRecord> all, NodeRef own) {
        long ownNode = own.id();
        Map<Long, ClientRecord> known = new HashMap<>();
        all.stream()
                .filter(client -> client.inbox() != null)
                .forEach(client -> known.put(client.inbox().id(), client));
        for (long inbox : List.copyOf(places.keySet())) {
            ClientRecord client = known.get(inbox);
            if (client == null
                    || !client.inbox().copies().contains(ownNode) && !isBeingFilled(client.inbox(), ownNode)) {
                forget(inbox);
            }
        }
        // these began while this node was joining, or inside a snapshot
        known.values().stream()
                .filter(client -> client.inbox().id() > own.incarnation())
                .forEach(client -> begin(client, ownNode));
    }

    /** Whether the present primary has sent something already: it is about to name this node. */
    private boolean isBeingFilled(InboxPlace now, long ownNode) {
        boolean[] is = new boolean[1];
        places.computeIfPresent(now.id(), (id, place) -> {
            is[0] = Stream.of(place.held, place.incoming).anyMatch(each -> each != null && each.term == now.term());
            return place;
        });
        return is[0] && !now.isDroppedBy(ownNode);
    }
}
