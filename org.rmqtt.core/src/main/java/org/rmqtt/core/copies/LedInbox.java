package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.CopyChangeProto;

/**
 * The records of an inbox at its primary, who orders them: in this node's journal, and on their way to the nodes that keep a
 * copy. Confined to the loop of the session.
 */
public final class LedInbox {
    private final String clientId;
    private final CopyLoop loop;
    private final long term;
    private final long set;
    private final Confirmations confirmations;
    private final List<Follower> targets = new ArrayList<>(1);
    private CopyRecord first;
    private CopyRecord last;
    private long lastNumber;
    private long mark;

    /** The journal that has the mark. */
    private Journal markedIn;

    private boolean hasEnded;
    private boolean isAlone;

    /** Whether it is in a list of {@link CopyLoop}. */
    boolean isTold;

    /**
     * An inbox that is not complete yet.
     *
     * @param set what its records in the journal of this node have in common, see {@link HeldInbox}
     * @param mark the record that says that the set is complete; 0 if there is none
     */
    LedInbox(String clientId, CopyLoop loop, InboxPlace place, long set, long mark) {
        this.clientId = clientId;
        this.set = set;
        this.mark = mark;
        this.markedIn = loop.journal();
        this.loop = loop;
        this.term = place.term();
        this.confirmations = new Confirmations(place, 0);
    }

    /** The loop of the session. */
    SessionLoop loop() {
        return loop.loop();
    }

    /** Whose it is. */
    public String clientId() {
        return clientId;
    }

    /** The index at which this node became the primary. */
    public long term() {
        return term;
    }

    /** Where it is kept. */
    public InboxPlace place() {
        return confirmations.place();
    }

    Confirmations confirmations() {
        return confirmations;
    }

    /** Whether this node is its primary no more, or the session is over. */
    public boolean hasEnded() {
        return hasEnded;
    }

    // ---- how it begins

    /** Whether all copies have what there was at the beginning. */
    boolean isSettled() {
        return confirmations.kept() >= 0;
    }

    /** Takes in a record of another copy; before anything else, and in the order of their numbers. */
    public CopyRecord restore(StoredRecord stored) {
        boolean isUnread = stored.isUnread();
        CopyRecord record = link(new CopyRecord(stored.number(), isUnread ? null : stored.record()::toByteArray));
        if (isUnread || stored.own() != 0 && stored.journal() == loop.journal()) {
            record.journal = stored.journal();
            record.own = stored.own();
        } else {
            keepHere(record);
        }
        return record;
    }

    /** Whether the journal of this node has a record, or had it when it went. */
    boolean isHere(CopyRecord record) {
        return record.own != 0 && record.journal == loop.keeper();
    }

    /** The journal of this node is another one: it gets everything. */
    void keepHereAgain() {
        for (CopyRecord record = first; record != null; record = record.next) {
            if (record.journal != loop.journal() && record.content != null) {
                keepHere(record);
            }
        }
        if (markedIn != loop.journal()) {
            mark = 0;
            complete();
        }
        // somebody may wait for what could not be read
        targets.forEach(Follower::readAgain);
        loop.tell(this);
    }

    /** Everything is there with which it begins. */
    void complete() {
        Journal journal = loop.journal();
        if (journal != null && set != HeldInbox.FIRST_SET && mark == 0) {
            mark = journal.append(OwnRecord.mark(place().id(), set));
            markedIn = journal;
        }
    }

    /** A node has exactly what there is at the beginning, if not yet on its disk: it follows. */
    void begin(long giver) {
        targets.add(Follower.withAll(giver, loop.life(giver)));
    }

    // ---- changes

    /** Keeps a record. */
    public CopyRecord append(JournalRecord content) {
        CopyRecord record = link(new CopyRecord(lastNumber + 1, content));
        keepHere(record);
        changed();

        return record;
    }

    private CopyRecord link(CopyRecord record) {
        lastNumber = Math.max(lastNumber, record.number);
        record.before = last;
        if (last == null) {
            first = record;
        } else {
            last.next = record;
        }
        last = record;
        for (Follower target : targets) {
            target.added(record);
        }
        return record;
    }

    private void keepHere(CopyRecord record) {
        Journal journal = loop.journal();
        if (journal != null) {
            record.journal = journal;
            record.own = journal.append(new OwnRecord(place().id(), record.number, set, record.content));
        }
    }

    /** Keeps a record no longer. */
    public void drop(CopyRecord record) {
        if (hasEnded) {
            dropHere(record);
            return;
        }
        for (Follower target : targets) {
            target.removed(record);
        }
        unlink(record);
        dropHere(record);
        changed();
    }

    private void dropHere(CopyRecord record) {
        if (record.own != 0 && record.journal == loop.journal()) {
            record.journal.drop(record.own);
        }
        record.own = 0;
    }

    private void unlink(CopyRecord record) {
        if (record.before == null) {
            first = record.next;
        } else {
            record.before.next = record.next;
        }
        if (record.next == null) {
            last = record.before;
        } else {
            record.next.before = record.before;
        }
    }

    private void changed() {
        confirmations.change();
        loop.tell(this);
    }

    /** All copies have a message that came by a shared subscription. */
    void settled(Share share) {
        loop.settled(share);
    }

    /** Runs something when all that there is now is kept by all copies. */
    public void whenKept(Runnable action) {
        if (hasEnded) {
            action.run();
        } else {
            confirmations.whenKept(action);
        }
    }

    // ---- copies

    /** The shared state has changed the copies. */
    public void placed(InboxPlace place) {
        for (long copy : place().copies()) {
            if (copy != loop.own() && !place.copies().contains(copy)) {
                // it may have lost its disk: what it has confirmed says nothing any more
                targets.removeIf(target -> target.node == copy);
                confirmations.forget(copy);
            }
        }
        confirmations.placed(place);
        follow();
    }

    /** The session has left the cluster with this node: no other one is waited for any more. */
    public void goOnAlone() {
        isAlone = true;
        placed(new InboxPlace(place().id(), term, place().configuration() + 1, List.of(loop.own())));
        loop.tell(this);
    }

    boolean isAlone() {
        return isAlone;
    }

    /** As {@link LedInboxes#fill}, on this inbox's loop. */
    public void fill(long configuration, Set<Long> nodes, Consumer<Boolean> done) {
        confirmations.fill(configuration, nodes, done);
        follow();
    }

    /** Those who are to follow get every change, and all that there is first, if they have not. */
    void follow() {
        long own = loop.own();
        Set<Long> followers = confirmations.followers();
        boolean isSettled = place().copies().contains(own);
        targets.removeIf(target -> !followers.contains(target.node));
        for (long node : followers) {
            // a new primary does not fill those that are about to be left out
            if (node != own && target(node) == null && (isSettled || confirmations.isFilling(node))) {
                confirmations.forget(node);
                targets.add(Follower.from(first, node, loop.life(node)));
                loop.tell(this);
            }
        }
    }

    /** A node that has another life by now gets everything again. */
    void renew(long node) {
        if (targets.removeIf(target -> target.node == node && target.life != loop.life(node))) {
            confirmations.forget(node);
            follow();
        }
    }

    /** A follower has lost records, and is sent all of them again. */
    void resend(long node) {
        if (targets.removeIf(target -> target.node == node)) {
            confirmations.forget(node);
            follow();
        }
    }

    /** What tells one row of changes to a node from the one before; null if it gets none. */
    Object stream(long node) {
        return target(node);
    }

    private Follower target(long node) {
        for (Follower target : targets) {
            if (target.node == node) {
                return target;
            }
        }
        return null;
    }

    Collection<Long> targets() {
        return targets.stream().map(target -> target.node).toList();
    }

    /** Whether a node has to be told something. */
    boolean hasNews(long node) {
        Follower target = target(node);
        return target != null && target.hasNews(confirmations.position());
    }

    /**
     * What is new for a node, as far as it fits.
     *
     * @return up to where it has everything with that; {@link Follower#MORE} or {@link Follower#LATER}
     */
    long write(long node, CopyChangeProto.Builder change, int maxBytes) {
        change.setInbox(place().id()).setTerm(term).setSettled(isSettled());
        return target(node).write(change, maxBytes, this, confirmations.position());
    }

    /** Reads what only the journal has, for {@link Follower}; false if that cannot be now. */
    boolean read(List<Long> numbers, Consumer<Map<Long, ByteString>> taker) {
        return loop.read(this, numbers, found -> {
            taker.accept(found);
            loop.tell(this);
        });
    }

    // ---- how it ends

    /** The session is over: whoever keeps a copy hears that from the shared state. */
    public void end() {
        if (!hasEnded) {
            for (CopyRecord record = first; record != null; record = record.next) {
                // what only the journal has is dropped by who knows that
                if (record.content != null) {
                    dropHere(record);
                }
            }
            if (mark != 0 && markedIn == loop.journal()) {
                markedIn.drop(mark);
            }
            finish();
        }
    }

    /** Another node is the primary: what this one has becomes a copy, or nothing. */
    HeldInbox surrender() {
        HeldInbox held = new HeldInbox(clientId, place().id(), set, term);
        held.mark = mark;
        for (CopyRecord record = first; record != null; record = record.next) {

            boolean isHere = record.content == null || record.own != 0 && record.journal == loop.journal();
            held.add(record.number, isHere ? record.own : 0, isHere ? null : record.content.bytes());
            record.own = 0;
        }
        finish();
        return held;
    }

    private void finish() {
        hasEnded = true;
        first = null;
        last = null;
        targets.clear();
        loop.forget(this);
        confirmations.end().forEach(Runnable::run);
    }
}
