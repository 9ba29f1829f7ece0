package org.rmqtt.core.cluster.handover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.core.copies.CopyLoop;
import org.rmqtt.core.copies.FoundRecords;
import org.rmqtt.core.copies.LedInbox;
import org.rmqtt.core.copies.StoredInbox;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.ContentsProto;

/**
 * Brings what a session holds to its new primary: from any one of the copies, and never from two. The node before has it at hand if
 * it answers; else this node may have a copy itself. If this node hears no node that has one, others may: they pass it on. Confined to
 * the session's loop.
 */
final class InboxLoading {
    /** Another node is asked when one has said nothing for so long. */
    private static final long PATIENCE_MILLIS = 300;

    /** This node's own copy is looked at again if it has not come for so long, since the journal may have gone. */
    private static final long LOOK_MILLIS = 5000;

    private final InboxMover mover;
    private final Session session;
    private final InboxPlace begun;
    private final long before;
    private final long epoch;
    private final Set<Long> asked = new HashSet<>();
    /** What has come of the answers, by question. */
    private final Map<Integer, FoundRecords> answers = new HashMap<>();

    private final Set<Long> missing = new HashSet<>();
    private boolean looks;
    private boolean isDone;

    /** Counts the questions: only the last one is followed by another when it is not answered. */
    private int questions;

    private boolean hasHeard;

    /**
     * What a session is to get.
     *
     * @param begun the place when this node became the primary
     * @param before the node that was it
     * @param epoch the index from which the session waits
     */
    InboxLoading(InboxMover mover, Session session, InboxPlace begun, long before, long epoch) {
        this.mover = mover;
        this.session = session;
        this.begun = begun;
        this.before = before;
        this.epoch = epoch;
    }

    long inbox() {
        return begun.id();
    }

    Session session() {
        return session;
    }

    /** It is its turn; any thread. */
    void begin() {
        session.loop().execute(this::ask);
    }

    /** Asks the next copy, and goes on until one has answered. */
    private void ask() {
        if (isDone) {
            return;
        }
        // one that is not wanted for a newer term is about to end: until then nobody may take it for complete
        if (session.isEnded() || !session.hasCopies()) {
            end();
            return;
        }
        int question = ++questions;
        InboxPlace place = place();
        // else somebody goes on with the session, or this node in a newer term: that is about to be told
        if (place != null) {
            ask(place, question);
        }
        if (!isDone) {
            wait(question);
        }
    }

    /** Where the inbox is kept; null if this node is not its primary as it was when this began. */
    private InboxPlace place() {
        InboxPlace place = mover.place(session.clientId());
        return place == null || place.term() != begun.term() || !mover.isLoading(this) ? null : place;
    }

    private void ask(InboxPlace place, int question) {
        long own = mover.ownNode();
        long next = next(place, own);
        if (missing.containsAll(place.copies())) {
            // a session that has just begun, or whose nodes have all lost their disks
            endWith(StoredInbox.NOTHING, own);
        } else if (next == own) {
            asked.add(own);
            look();
        } else if (next != -1) {
            asked.add(next);
            mover.link().askFor(session, place, next, question);
        } else {
            asked.clear();
        }
    }

    private void look() {
        looks = true;
        mover.store().look(inbox(), stored -> session.loop().execute(() -> takeOwn(stored)));
        session.loop().schedule(() -> looks = false, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void wait(int question) {
        hasHeard = false;
        session.loop()
                .schedule(
                        () -> {
                            if (question == questions && hasHeard) {
                                wait(question);
                            } else if (question == questions && !isDone) {
                                mover.isLate(this);
                                ask();
                            }
                        },
                        PATIENCE_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void takeOwn(StoredInbox stored) {
        looks = false;
        if (isDone) {
            return;
        }
        if (stored == null) {
            missing.add(mover.ownNode());
            ask();
        } else {
            endWith(stored, mover.ownNode());
        }
    }

    private long next(InboxPlace place, long own) {
        if (place.copies().contains(before) && isThere(before)) {
            return before;
        }
        if (place.copies().contains(own) && !asked.contains(own) && !looks) {
            return own;
        }
        boolean hearsCopy = place.copies().stream().anyMatch(mover::hears);
        Stream<Long> others = hearsCopy ? place.copies().stream() : mover.link().heard().stream();
        return others.filter(this::isThere).findFirst().orElse(-1L);
    }

    private boolean isThere(long node) {
        return node != mover.ownNode() && !asked.contains(node) && mover.hears(node);
    }

    /** A part of an answer. */
    void take(long fromNode, ContentsProto part) {
        assert session.loop().isInside();
        if (isDone || part.getTerm() != begun.term()) {
            return;
        }
        hasHeard = true;
        long giver = part.getGiver() == 0 ? fromNode : part.getGiver();
        if (part.getMissing()) {
            missing.add(giver);
            ask();
            return;
        }
        FoundRecords answer = answers.computeIfAbsent(
                part.getQuestion(), question -> mover.store().incoming(inbox()));
        part.getRecordsList().forEach(answer::take);
        if (part.getLast()) {
            answer.finish(stored -> session.loop().execute(() -> take(giver, part.getQuestion(), stored)));
        }
    }

    private void take(long giver, int question, StoredInbox stored) {
        InboxPlace place = place();
        if (!isDone && place != null && place.copies().contains(giver) && begin(stored, giver)) {
            answers.remove(question);
            end();
        }
    }

    private void endWith(StoredInbox stored, long giver) {
        if (begin(stored, giver)) {
            end();
        }
    }

    /** Goes on with what a copy has; false if that cannot be. */
    private boolean begin(StoredInbox stored, long giver) {
        InboxPlace place = place();
        // if the journal has changed, who is asked next gives it again
        if (place == null || session.isEnded() || !stored.isIn(mover.journal())) {
            return false;
        }
        CopyLoop copies = mover.on(session.loop());
        LedInbox inbox = copies.goOn(session.clientId(), place, stored);
        session.restore(inbox, stored.records());
        // first: a crash leaves the records that this node had, or all of the new ones
        copies.started(inbox, giver);
        if (giver == mover.ownNode()) {
            mover.store().release(inbox());
        } else {
            // what this node has kept itself is of no use any more
            mover.store().forget(inbox());
        }

        return true;
    }

    private void end() {
        isDone = true;
        answers.values().forEach(FoundRecords::drop);
        answers.clear();
        mover.loaded(this);
        session.transfer().arrived(epoch);
    }
}
