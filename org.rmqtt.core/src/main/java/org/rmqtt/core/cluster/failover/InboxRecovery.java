package org.rmqtt.core.cluster.failover;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.core.cluster.replication.LoopReplicator;
import org.rmqtt.core.cluster.replication.ReplicaSnapshot;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopyRecordProto;

/**
 * Brings what a session holds to its new primary: from any one of the copies, and never from two. The node before has it at hand if
 * it answers; else this node may have a copy itself. If this node hears no node that has one, others may: they pass it on. Confined to
 * the session's loop.
 *
 * <p>Another source is asked only while no answer makes progress. An answer is cancelled as soon as another one is ahead of it, so one
 * transfer runs at a time, and a retry never discards the most advanced one.
 */
final class InboxRecovery {
    /** Another node is asked when one has said nothing for so long. */
    private static final long FIRST_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** The same node is asked again after a backoff. */
    private static final int FIRST_RETRY_MILLIS = 600;

    private static final int MAX_RETRY_MILLIS = 5000;
    private static final int MAX_ANSWERS = 16;

    /** This node's own copy is looked at again if it has not come for so long, since the journal may have gone. */
    private static final long LOOK_MILLIS = 5000;

    private final ReplicaManager replicas;
    private final Session session;
    private final InboxPlace begun;
    private final long before;

    private final Environment env;
    private final Map<Long, Source> asked = new HashMap<>();
    /** The answers that are awaited, by question. A part of any other may lack its beginning. */
    private final Map<Integer, Answer> answers = new LinkedHashMap<>();

    private final Set<Long> missing = new HashSet<>();
    private final SalvageChoice salvage = new SalvageChoice();
    private boolean looks;
    private boolean isDone;
    private boolean isEnding;
    private boolean isAwaited;

    /** Counts the questions: only the last one is followed by another when it is not answered. */
    private int questions;

    private long timeoutNanos = FIRST_TIMEOUT_NANOS;
    private long progressNanos;

    /** A node that has been asked. */
    private final class Source {
        final Backoff backoff = new Backoff(env, FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
        long retryNanos;
        long lastActiveNanos;
    }

    /** The records that another node has sent so far; they are written to this node's journal as they arrive. */
    private final class Answer {
        final long node;
        final int question;
        final SalvageChoice.Extent extent = new SalvageChoice.Extent();
        final long askedNanos = env.nanoTime();
        /** Null until the first part has arrived, like the loader. */
        RecordSet records;

        InboxLoader loader;
        long received;
        boolean isComplete;

        Answer(long node, int question) {
            this.node = node;
            this.question = question;
        }

        void add(ContentsProto part) {
            if (records == null) {
                records = new RecordSet(replicas.journal());
                loader = replicas.newLoader();
            }
            for (CopyRecordProto record : part.getRecordsList()) {
                records.add(record);
                extent.add(record.getNumber());
                loader.add(StoredRecord.of(record), replicas.journal().isOn());
            }
            received += part.getRecordsCount();
            isComplete = part.getLast();
        }
    }

    /**
     * What a session is to get.
     *
     * @param begun the place when this node became the primary
     * @param before the node that was it
     */
    InboxRecovery(ReplicaManager replicas, Session session, InboxPlace begun, long before) {
        this.replicas = replicas;
        this.session = session;
        this.begun = begun;
        this.before = before;
        this.env = replicas.journal().env();
        // answers to an earlier recovery may still arrive
        this.questions = env.randomInt(1 << 28);
    }

    long inbox() {
        return begun.id();
    }

    Session session() {
        return session;
    }

    /** Whether a publisher waits for the session. */
    boolean isAwaited() {
        return isAwaited;
    }

    void markAwaited() {
        isAwaited = true;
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
            progressNanos = env.nanoTime();
            watch(question, timeoutNanos);
        }
    }

    /** Where the inbox is kept; null if this node is not its primary as it was when this began. */
    private InboxPlace place() {
        InboxPlace place = replicas.place(session.clientId());
        return place == null
                        || place.term() != begun.term()
                        || replicas.recoveries().get(inbox()) != this
                ? null
                : place;
    }

    private void ask(InboxPlace place, int question) {
        long own = replicas.ownNode();
        long next = next(place, own);
        boolean hasNone = missing.containsAll(sources(place));
        if (hasNone && place.copies().isEmpty()) {
            if (!isEnding) {
                isEnding = true;
                Runnable done = () -> session.loop().execute(() -> isEnding = false);
                replicas.losses().end(replicas.hub().own(), session.clientId(), session.epoch(), done);
            }
        } else if (hasNone) {
            // an inbox that has never had a record leaves nothing on a disk
            RecordSet empty = new RecordSet(replicas.journal());
            InboxLoader loader = replicas.newLoader();
            loader.finish(empty::get, null, () -> lead(empty, loader, own));
        } else if (next == own) {
            noteAsked(own);
            look();
        } else if (next != -1) {
            noteAsked(next);
            if (answers.size() == MAX_ANSWERS) {
                answers.values().stream()
                        .min(Comparator.comparingLong(answer -> answer.received))
                        .ifPresent(this::discard);
            }
            answers.put(question, new Answer(next, question));
            replicas.link()
                    .askFor(session, place, next, question, !place.copies().isEmpty());
        }
    }

    private void noteAsked(long node) {
        Source source = asked.computeIfAbsent(node, id -> new Source());
        source.lastActiveNanos = env.nanoTime();
        source.retryNanos = source.backoff.nextNanos();
    }

    private long stalledNanos(long node) {
        return replicas.hub().progress().responseStalledNanos(node, asked.get(node).lastActiveNanos);
    }

    private boolean isDue(long node) {
        return !asked.containsKey(node) || stalledNanos(node) >= asked.get(node).retryNanos;
    }

    private void look() {
        looks = true;
        replicas.store().snapshot(inbox(), true, snapshot -> session.loop().execute(() -> readOwn(snapshot)));
        session.loop().schedule(() -> looks = false, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void watch(int question, long delayNanos) {
        session.loop().schedule(() -> checkTimeout(question), delayNanos, TimeUnit.NANOSECONDS);
    }

    private void checkTimeout(int question) {
        if (isDone || question != questions) {
            return;
        }
        InboxPlace place = place();
        long left = place == null ? 0 : nanosUntilTimeout(place);
        if (left > 0) {
            watch(question, Math.min(left, timeoutNanos));
        } else {
            // other recoveries need not wait for an unresponsive node
            replicas.recoveries().next(this);
            ask();
        }
    }

    private long nanosUntilTimeout(InboxPlace place) {
        long stalled = env.nanoTime() - progressNanos;
        if (answers.values().stream().anyMatch(answer -> answer.isComplete)) {
            // only this node's journal is awaited
            return TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS) - stalled;
        }
        // a session with a local replica does not wait behind the transfers of others
        if (!place.copies().contains(replicas.ownNode()) || asked.containsKey(replicas.ownNode())) {
            for (Answer answer : answers.values()) {
                stalled = Math.min(stalled, stalledNanos(answer.node));
            }
        }
        return timeoutNanos - stalled;
    }

    private void readOwn(ReplicaSnapshot snapshot) {
        if (snapshot != null) {
            readOwn(snapshot, replicas.newLoader(), new SalvageChoice.Extent());
            return;
        }
        looks = false;
        missing.add(replicas.ownNode());
        ask();
    }

    private void readOwn(ReplicaSnapshot snapshot, InboxLoader loader, SalvageChoice.Extent extent) {
        snapshot.next((records, isLast) -> {
            records.forEach(record -> loader.add(record, snapshot.isInJournal(record.number())));
            records.forEach(record -> extent.add(record.number()));
            if (isLast) {
                loader.finish(
                        snapshot::get,
                        replicas.journal().readable(),
                        () -> session.loop().execute(() -> takeOwn(snapshot, loader, extent)));
            } else {
                session.loop().execute(() -> {
                    if (!isDone) {
                        progressNanos = env.nanoTime();
                        readOwn(snapshot, loader, extent);
                    }
                });
            }
        });
    }

    private void takeOwn(ReplicaSnapshot snapshot, InboxLoader loader, SalvageChoice.Extent extent) {
        looks = false;
        InboxPlace place = place();
        boolean isPassedOver = place != null && place.copies().isEmpty() && !counts(replicas.ownNode(), extent, place);
        RecordSet records = mayLead() && !isPassedOver ? replicas.store().promote(snapshot) : null;
        if (records != null) {
            lead(records, loader, replicas.ownNode());
        }
    }

    /** The nodes whose records count. If no replica is left, a damaged or outdated one of any node is the last resort. */
    private List<Long> sources(InboxPlace place) {
        return place.copies().isEmpty() ? salvage.sources(replicas.link().nodesUp(), missing) : place.copies();
    }

    /** Whether the session may continue with a replica that has been read. */
    private boolean counts(long giver, SalvageChoice.Extent extent, InboxPlace place) {
        if (place.copies().isEmpty()) {
            salvage.offer(giver, extent);
        }
        return sources(place).contains(giver);
    }

    private long next(InboxPlace place, long own) {
        List<Long> sources = sources(place);
        if (sources.contains(before) && isThere(before)) {
            return before;
        }
        if (sources.contains(own) && isDue(own) && !looks) {
            return own;
        }
        boolean hearsSource =
                sources.stream().anyMatch(node -> node == own || replicas.hub().hears(node));
        Stream<Long> others = hearsSource ? sources.stream() : replicas.link().heard().stream();
        return others.filter(this::isThere).findFirst().orElse(-1L);
    }

    private boolean isThere(long node) {
        return node != replicas.ownNode() && isDue(node) && replicas.hub().hears(node);
    }

    /** A part of an answer. */
    void take(long fromNode, ContentsProto part) {
        assert session.loop().isInside();
        Answer answer = part.getTerm() == begun.term() ? answers.get(part.getQuestion()) : null;
        if (answer == null) {
            replicas.link().reject(session.loop(), fromNode, part);
            return;
        }
        progressNanos = env.nanoTime();
        asked.get(answer.node).lastActiveNanos = progressNanos;
        long giver = part.getGiver() == 0 ? fromNode : part.getGiver();
        if (part.getMissing()) {
            answers.remove(answer.question);
            missing.add(giver);
            if (answers.values().stream().allMatch(other -> other.received == 0)) {
                ask();
            }
            return;
        }
        replicas.hub().progress().onResponse(fromNode, answer.askedNanos);
        answer.add(part);
        if (discardIf(other -> !other.isComplete && other.received < answer.received)) {
            timeoutNanos = Math.min(2 * timeoutNanos, TimeUnit.MILLISECONDS.toNanos(MAX_RETRY_MILLIS));
        }
        if (answer.isComplete) {
            Runnable take = () -> session.loop().execute(() -> take(giver, answer));
            // a previous session of this node may have the backlog
            answer.loader.finish(
                    answer.records::get,
                    replicas.journal().readable(),
                    () -> replicas.store().afterSurrender(inbox(), take));
        }
    }

    private void take(long giver, Answer answer) {
        if (!answers.remove(answer.question, answer)) {
            return;
        }
        // if the journal has changed meanwhile, the next node that is asked sends the records again
        InboxPlace place = place();
        if (mayLead() && place != null && answer.records.isCurrent() && counts(giver, answer.extent, place)) {
            lead(answer.records, answer.loader, giver);
        } else {
            discard(answer);
        }
    }

    private boolean discardIf(Predicate<Answer> isObsolete) {
        List<Answer> obsolete = answers.values().stream().filter(isObsolete).toList();
        obsolete.forEach(this::discard);
        return !obsolete.isEmpty();
    }

    private void discard(Answer answer) {
        answers.remove(answer.question);
        if (answer.records != null) {
            answer.records.clear();
        }
        if (!answer.isComplete) {
            ContentsProto.Builder question = ContentsProto.newBuilder()
                    .setInbox(inbox())
                    .setTerm(begun.term())
                    .setQuestion(answer.question);
            replicas.link().cancel(session.loop(), answer.node, question.build());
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
            replicas.losses().salvaged(session.clientId(), giver);
        }
        replicas.store().supersede(records, place);
        InboxLog log = InboxLog.uncommitted(
                records, session.context().delivery().persistence().journal());
        loader.prepare(log);
        LoopReplicator replicator = replicas.replicator(session.loop().index());
        session.replication().restore(log, loader, replicator.lead(session.clientId(), place, log, List.of(giver)));
        end();
    }

    private void end() {
        isDone = true;
        discardIf(answer -> true);
        replicas.recoveries().finish(this);
        if (isAwaited) {
            replicas.placement().prioritize(session.clientId());
        } else {
            replicas.placement().recheck(session.clientId());
        }
    }
}
