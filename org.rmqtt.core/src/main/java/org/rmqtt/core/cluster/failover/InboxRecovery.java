package org.rmqtt.core.cluster.failover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.replication.ReplicaSnapshot;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopyRecordProto;

/**
 * Brings what a session holds to its new primary: from any one of the copies, and never from two. The node before has it at hand if
 * it answers; else this node may have a copy itself. If this node hears no node that has one, others may: they pass it on. Confined to
 * the session's loop.
 */
final class InboxRecovery {
    /** Another node is asked when one has said nothing for so long. */
    private static final long PATIENCE_MILLIS = 300;

    /** This node's own copy is looked at again if it has not come for so long, since the journal may have gone. */
    private static final long LOOK_MILLIS = 5000;

    private final InboxMover mover;
    private final Session session;
    private final InboxPlace begun;
    private final long before;

    private final Set<Long> asked = new HashSet<>();
    /** What has come of the answers, by question. */
    private final Map<Integer, Answer> answers = new HashMap<>();

    private final Set<Long> missing = new HashSet<>();
    private boolean looks;
    private boolean isDone;
    private boolean isEnding;

    /** Counts the questions: only the last one is followed by another when it is not answered. */
    private int questions;

    private boolean hasHeard;

    /** The records that another node has sent so far; they are written to this node's journal as they arrive. */
    private record Answer(RecordSet records, InboxLoader loader) {}

    /**
     * What a session is to get.
     *
     * @param begun the place when this node became the primary
     * @param before the node that was it
     */
    InboxRecovery(InboxMover mover, Session session, InboxPlace begun, long before) {
        this.mover = mover;
        this.session = session;
        this.begun = begun;
        this.before = before;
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
        if (!session.residence().isRecovering()) {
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
        boolean hasNone = missing.containsAll(sources(place));
        if (hasNone && place.copies().isEmpty()) {
            if (!isEnding) {
                isEnding = true;
                mover.endLost(session, () -> session.loop().execute(() -> isEnding = false));
            }
        } else if (hasNone) {
            // an inbox that has never had a record leaves nothing on a disk
            RecordSet empty = new RecordSet(mover.journal());
            InboxLoader loader = mover.newLoader();
            loader.finish(empty::get, null, () -> lead(empty, loader, own));
        } else if (next == own) {
            asked.add(own);
            look();
        } else if (next != -1) {
            asked.add(next);
            mover.link()
                    .askFor(
                            session,
                            place,
                            next,
                            question,
                            mover.backfills() && !place.copies().isEmpty());
        } else {
            asked.clear();
        }
    }

    private void look() {
        looks = true;
        mover.store().snapshot(inbox(), true, snapshot -> session.loop().execute(() -> readOwn(snapshot)));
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

    private void readOwn(ReplicaSnapshot snapshot) {
        if (snapshot != null) {
            readOwn(snapshot, mover.newLoader());
            return;
        }
        looks = false;
        missing.add(mover.ownNode());
        ask();
    }

    private void readOwn(ReplicaSnapshot snapshot, InboxLoader loader) {
        snapshot.next((records, isLast) -> {
            records.forEach(record -> loader.add(record, snapshot.isInJournal(record.number())));
            if (isLast) {
                loader.finish(snapshot::get, mover.journal().readable(), () -> session.loop()
                        .execute(() -> takeOwn(snapshot, loader)));
            } else {
                session.loop().execute(() -> {
                    if (!isDone) {
                        readOwn(snapshot, loader);
                    }
                });
            }
        });
    }

    private void takeOwn(ReplicaSnapshot snapshot, InboxLoader loader) {
        looks = false;
        RecordSet records = mayLead() ? mover.store().promote(snapshot) : null;
        if (records != null) {
            lead(records, loader, mover.ownNode());
        }
    }

    /** The nodes whose records count. If no replica is left, a damaged or outdated one of any node is the last resort. */
    private List<Long> sources(InboxPlace place) {
        return place.copies().isEmpty() ? mover.link().nodesUp() : place.copies();
    }

    private long next(InboxPlace place, long own) {
        List<Long> sources = sources(place);
        if (sources.contains(before) && isThere(before)) {
            return before;
        }
        if (sources.contains(own) && !asked.contains(own) && !looks) {
            return own;
        }
        boolean hearsSource = sources.stream().anyMatch(mover::hears);
        Stream<Long> others = hearsSource ? sources.stream() : mover.link().heard().stream();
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

        Answer answer = answers.computeIfAbsent(
                part.getQuestion(), question -> new Answer(new RecordSet(mover.journal()), mover.newLoader()));
        for (CopyRecordProto record : part.getRecordsList()) {
            answer.records().add(record);
            answer.loader().add(StoredRecord.of(record), mover.journal().isOn());
        }
        if (part.getLast()) {
            Runnable take = () -> session.loop().execute(() -> take(giver, part.getQuestion()));
            // a previous session of this node may have the backlog
            answer.loader().finish(answer.records()::get, mover.journal().readable(), () -> mover.store()
                    .afterSurrender(inbox(), take));
        }
    }

    private void take(long giver, int question) {
        Answer answer = answers.get(question);
        // if the journal has changed meanwhile, the next node that is asked sends the records again
        InboxPlace place = place();
        if (mayLead()
                && place != null
                && sources(place).contains(giver)
                && answer.records().isCurrent()) {
            answers.remove(question);
            lead(answer.records(), answer.loader(), giver);
        }
    }

    private boolean mayLead() {
        return !isDone && place() != null && session.residence().isRecovering();
    }

    /** Continues with the records of the giver, which may be this node. */
    private void lead(RecordSet records, InboxLoader loader, long giver) {
        InboxPlace latest = place();
        InboxPlace place = latest == null ? begun : latest;
        if (place.copies().isEmpty()) {
            mover.losses.salvaged(session.clientId(), giver);
        }
        mover.store().supersede(records, place);
        InboxLog log = InboxLog.uncommitted(
                records, session.context().delivery().persistence().journal());
        loader.prepare(log);
        session.restore(log, loader, mover.on(session.loop()).lead(session.clientId(), place, log, List.of(giver)));
        end();
    }

    private void end() {
        isDone = true;
        answers.values().forEach(answer -> answer.records().clear());
        answers.clear();
        mover.loaded(this);
    }
}
