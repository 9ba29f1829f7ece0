package org.rmqtt.core.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Subscription;
import org.rmqtt.wire.KeptProto;

/**
 * Keeps what the shared state of a node that is alone knows of its clients: persistent sessions with their subscriptions, and
 * wills, those of connected clients included. In a cluster the log has all that, and nothing is kept here. Written while
 * nothing else is applied to the state, or by the applier itself; the other methods say who may call them.
 *
 * <p>A record is replaced by a newer one before it is dropped. A session that ends loses its own record first: without it
 * those of its subscriptions mean nothing.
 */
public final class PersistentClients implements PersistentPart, StateObserver {
    private final StandaloneState node;
    private final Environment env;
    private final Map<String, Kept> clients = new ConcurrentHashMap<>();

    /** The record of each will that is owed, by the number of the will. */
    private final Map<Long, StoredWill> wills = new ConcurrentHashMap<>();

    /** The subscriptions that the present command has ended. */
    private final List<Long> unsubscribed = new ArrayList<>();

    /** Whether the present command has changed what its client relies on. */
    private boolean isPromise;

    private RecoveredClients earlier = new RecoveredClients();
    private EndedSessions ended = new EndedSessions((clientId, cause, count) -> {});
    private Runnable moved = () -> {};

    /** What was known of clients when the journal is replaced; empty but for a moment. */
    private Map<String, Kept> known = Map.of();

    /** Null while there is none. */
    private volatile JournalAttachment journal;

    /** Null while the node has a place in a cluster. */
    private BrokerState state;

    private volatile int connected;

    /** Guarded by this. */
    private long aliveRecord;

    /** The record of a will, and the number of its message; that stays the same after a restart. */
    private record StoredWill(long record, long messageNumber) {}

    /** The records of one client. */
    private static final class Kept {
        /** Names the session, if it is one that outlives its connection. */
        final long session;

        final boolean isSession;

        /** The epoch with which it began. */
        final long since;

        long record;
        boolean online;
        boolean isPruned;
        Map<Subscription, Long> subscriptions;

        Kept(long session, boolean isSession, long since) {
            this.session = session;
            this.isSession = isSession;
            this.since = since;
            this.record = session;
        }

        void put(Subscription subscription, long number) {
            if (subscriptions == null) {
                subscriptions = new IdentityHashMap<>(2);
            }
            subscriptions.put(subscription, number);
        }
    }

    /** Keeps the clients of a node as soon as there is a journal. */
    public PersistentClients(Environment env, StandaloneState node) {
        this.env = env;
        this.node = node;
    }

    /**
     * The number that names the session of a client in the journal, also after a restart; any thread.
     *
     * @param epoch the epoch of the session object that asks
     * @return 0 if the session is not kept, or if another one has taken its place
     */
    public long sessionOf(String clientId, long epoch) {
        Kept kept = clients.get(clientId);
        return kept == null || !kept.isSession || epoch < kept.since ? 0 : kept.session;
    }

    /**
     * The journal that must have the command that was applied last before its client hears of it: a crash would lose a subscription
     * or a will that has been confirmed. Null if nothing of the kind was changed. The applier.
     */
    public Journal awaited() {
        if (!isPromise) {
            return null;
        }
        isPromise = false;
        return journal;
    }

    /** Whether any standalone session or will is persisted; any thread. */
    public boolean hasClients() {
        return !clients.isEmpty();
    }

    // ---- the journal comes and goes

    @Override
    public void beginScan(JournalAttachment newJournal) {
        earlier = new RecoveredClients();
    }

    @Override
    public boolean take(long number, KeptProto record) {
        return earlier.take(number, record);
    }

    @Override
    public void restore(JournalAttachment newJournal) {
        RecoveredClients found = earlier;
        if (journal == null || !found.isEmpty()) {
            node.refill((empty, self, isHere) -> {
                found.fill(empty, self, isHere, env.currentTimeMillis(), ended);
                use(newJournal);
            });
        }
        node.with(alone -> start(newJournal, alone));
        earlier = new RecoveredClients();
    }

    /** Sets where the sessions go that recovery does not continue; before the first journal. */
    public void reportEndedTo(EndedSessions sessions) {
        ended = sessions;
    }

    /** Forgets the record numbers of the previous journal first: other threads drop wills by their numbers. */
    private synchronized void use(JournalAttachment newJournal) {
        forget();
        aliveRecord = 0;
        journal = newJournal;
    }

    private void start(JournalAttachment newJournal, BrokerState alone) {
        if (journal != newJournal) {
            // a session that is being claimed began before its current epoch
            known = new HashMap<>(clients);
            use(newJournal);
            if (alone != null) {
                follow(alone);
            }
            known = Map.of();
        }
        // in a cluster none is used
        earlier.unused().forEach(newJournal::drop);
    }

    @Override
    public void settled() {
        node.settle();
    }

    @Override
    public void suspend(boolean isForGood) {
        alive(env.currentTimeMillis());
    }

    /** Notes that the node is alive while anybody is connected; called now and then, on any thread. */
    public synchronized void alive(long millis) {
        Journal current = journal;
        if (current != null && connected > 0) {
            long old = aliveRecord;
            aliveRecord = current.append(ClientRecords.alive(millis));
            drop(old);
        }
    }

    // ---- the state comes and goes

    /** Sets who is told when the node has come into a cluster or goes on alone; before the first journal. */
    public void whenMoved(Runnable action) {
        moved = action;
    }

    /** The sessions of this process have the epochs of the present log. */
    public void moved() {
        moved.run();
    }

    /** The node goes on alone with this state, which nobody else follows yet: all that it has is kept. */
    public void follow(BrokerState alone) {
        state = alone;
        if (journal == null) {
            return;
        }
        forget();
        for (Obligation owed : alone.obligations()) {
            if (owed.isWill() && !owed.isDenied()) {
                long record = earlier.useWill(owed.will());
                long number = earlier.messageNumberOf(owed.will());
                wills.put(owed.number(), record == 0 ? append(owed, newWillNumber()) : new StoredWill(record, number));
            }
        }
        alone.clients().forEach(this::addOrGoOn);
        isPromise = false;
    }

    /** The node has a place in a cluster, where the log has it all. */
    public void leave() {
        state = null;
        if (journal != null) {
            clients.values().forEach(this::drop);
            wills.keySet().forEach(this::dropWill);
        }
        forget();
    }

    private void forget() {
        clients.clear();
        wills.clear();
        unsubscribed.clear();
        connected = 0;
    }

    private void addOrGoOn(ClientRecord client) {
        RecoveredClients.Client before = earlier.use(client.clientId());
        if (before == null) {
            addIfOwed(client);
            return;
        }
        Kept kept = new Kept(before.session(), true, client.epoch());
        kept.record = before.number();
        for (Subscription each : client.subscriptions()) {
            kept.put(each, earlier.useSubscription(each.text()));
        }
        clients.put(client.clientId(), kept);
        if (before.proto().getOnline() || before.proto().getMaxQueue() != client.maxQueue()) {
            write(kept, client);
        }
    }

    // ---- what the state tells

    @Override
    public void changed(ClientRecord client) {
        if (journal == null) {

            return;
        }
        Kept kept = clients.get(client.clientId());
        if (kept == null) {
            addIfOwed(client);
        } else {
            write(kept, client);
        }
        // the previous record of a resumed session would let it expire too early, or publish a cancelled will
        boolean isResumed = kept != null && kept.isSession && client.isOnline();
        // a client that is to make room by connecting does not wait for that room
        isPromise |= (isResumed || client.will() != null) && !journal.isUnwritable();
    }

    /** A session that ends with its connection and has no will leaves nothing behind. */
    private void addIfOwed(ClientRecord client) {
        boolean isSession = client.expirySeconds() > 0;
        if (isSession || client.will() != null) {
            Kept before = known.get(client.clientId());
            boolean goesOn = isSession && before != null && before.isSession;
            long record = journal.append(ClientRecords.of(0, client));
            Kept kept = new Kept(record, isSession, goesOn ? before.since : client.epoch());

            count(kept, client.isOnline());
            clients.put(client.clientId(), kept);
            if (isSession) {
                client.subscriptions().forEach(each -> keep(kept, each));
            }
        }
    }

    private void write(Kept kept, ClientRecord client) {
        long old = kept.record;
        kept.record = journal.append(ClientRecords.of(kept.session, client));
        kept.isPruned = client.ownership().isPruned();
        journal.drop(old);
        count(kept, client.isOnline());
    }

    private void count(Kept kept, boolean online) {
        if (kept.online != online) {
            kept.online = online;
            connected += online ? 1 : -1;
        }
    }

    private void keep(Kept kept, Subscription subscription) {
        kept.put(subscription, journal.append(ClientRecords.of(kept.session, subscription)));
        isPromise = true;
    }

    @Override
    public void subscribed(ClientRecord client, Subscription subscription) {
        rewriteWill(client, subscription);
        if (client.expirySeconds() > 0 && journal != null) {
            Kept kept = clients.get(client.clientId());
            if (kept == null) {
                addIfOwed(client);
            } else {
                keep(kept, subscription);
            }
        }
    }

    @Override
    public void replaced(ClientRecord client, Subscription subscription) {
        rewriteWill(client, subscription);
        Long old = record(client, subscription);
        if (old != null) {
            keep(clients.get(client.clientId()), subscription);
            journal.drop(old);
        }
    }

    @Override
    public void unsubscribed(ClientRecord client, Subscription subscription) {
        rewriteWill(client, subscription);
        Long old = record(client, subscription);
        if (old != null) {
            Kept kept = clients.get(client.clientId());
            kept.subscriptions.remove(subscription);
            if (client.ownership().isPruned() && !kept.isPruned) {
                write(kept, client);
            }
            unsubscribed.add(old);
            isPromise = true;
        }
    }

    /** The record of a client has its will only while that is not denied. */
    private void rewriteWill(ClientRecord client, Subscription changed) {
        if (client.will() != null
                && !client.isEnding()
                && journal != null
                && changed.text().equals(Subscription.DENIED_WILL)) {
            Kept kept = clients.get(client.clientId());
            if (kept != null) {
                write(kept, client);
                isPromise = true;
            }
        }
    }

    /** The record of a subscription, or null; one of a session that is about to end is not looked for. */
    private Long record(ClientRecord client, Subscription subscription) {
        if (client.isEnding() || client.expirySeconds() == 0 || journal == null) {
            return null;
        }
        Kept kept = clients.get(client.clientId());
        return kept == null || kept.subscriptions == null ? null : kept.subscriptions.get(subscription);
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        Kept kept = clients.remove(client.clientId());
        if (kept != null && journal != null) {
            count(kept, false);
            drop(kept);
            // a client that is to make room by coming back does not wait for that room
            isPromise = why == Removal.CLEAN_START && kept.isSession && !journal.isUnwritable();
        }
    }

    private void drop(Kept kept) {
        drop(kept.record);
        if (kept.subscriptions != null) {
            // in order, because the journal stores drops as ranges
            kept.subscriptions.values().stream()
                    .mapToLong(Long::longValue)
                    .sorted()
                    .forEach(this::drop);
        }
    }

    @Override
    public void end(long index) {
        if (!unsubscribed.isEmpty()) {
            unsubscribed.forEach(this::drop);
            unsubscribed.clear();
        }
    }

    @Override
    public void obliged(Obligation obligation, long timeMillis) {
        if (obligation.isWill() && !obligation.isDenied() && journal != null) {
            StoredWill old = wills.get(obligation.number());
            wills.put(obligation.number(), append(obligation, old == null ? newWillNumber() : old.messageNumber()));
            drop(old == null ? 0 : old.record());
        }
    }

    private StoredWill append(Obligation will, long messageNumber) {
        return new StoredWill(
                journal.append(ClientRecords.of(will, state.pendingWill(will.clientId()) == will, messageNumber)),
                messageNumber);
    }

    private long newWillNumber() {
        return MessageNumbers.inOwnRow(env.randomLong());
    }

    /** The number with which a will is published; any thread. Those of a standalone log would repeat in each process. */
    public long messageNumberOf(Obligation will) {
        StoredWill stored = wills.get(will.number());
        if (stored != null) {
            return stored.messageNumber();
        }
        return will.epoch() < BrokerState.FIRST_STANDALONE_INDEX ? will.number() : newWillNumber();
    }

    @Override
    public void settled(Obligation obligation) {
        if (obligation.isWill()) {
            dropWill(obligation);
        }
    }

    /** Whether the journal has a record of a will; any thread. */
    public boolean hasWill(Obligation will) {
        return journal != null && wills.containsKey(will.number());
    }

    /** The next process is not to publish a will; any thread, any number of times. */
    public void dropWill(Obligation will) {
        dropWill(will.number());
    }

    private void dropWill(long number) {
        StoredWill stored = wills.remove(number);
        drop(stored == null ? 0 : stored.record());
    }

    private void drop(long number) {
        Journal current = journal;
        if (number > 0 && current != null) {
            current.drop(number);
        }
    }
}
