package org.rmqtt.bridge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.retry.FailurePolicy;
import org.rmqtt.api.retry.FailurePolicy.Verdict;
import org.rmqtt.bridge.Parcel.Stage;

/**
 * The failed messages of one entry, and those that wait behind them. It sends them one at a time, as probes, in an order that gives the
 * {@link FailurePolicy} its evidence and reorders as few as possible. The feed's window bounds them. Confined to the thread of the bridge.
 */
final class Suspects {
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_REJECTIONS = 2;
    private static final int MAX_AMBIGUOUS_FAILURES = 5;

    /** Bad messages often come in runs, so this many rejected messages in a row cause no backoff. */
    private static final int REJECTION_BUDGET = 50;

    private static final Comparator<Parcel> IN_ORDER =
            Comparator.<Parcel>comparingLong(parcel -> parcel.position).thenComparing(parcel -> parcel.load.isQueued());

    private final long evidenceLifetimeNanos;
    private final Deque<Parcel> unsent;
    private final FailurePolicy policy;
    private final FailurePolicy.Receiver server = new FailurePolicy.Receiver();
    private final NavigableSet<Parcel> rejected = new TreeSet<>(IN_ORDER);
    private final NavigableSet<Parcel> untried = new TreeSet<>(IN_ORDER);

    /** The messages that others have overtaken, until their backoff ends. Nothing waits for them. */
    private final List<Parcel> overtaken = new ArrayList<>();

    /** Whether the link tries later messages without writing them, so that none is ever overtaken. */
    private boolean supportsTrial;

    /** The attempt whose outcome is awaited. */
    private @Nullable Parcel probe;

    /** The position of the suspect that was last retried besides the first one. */
    private long revisitedPosition;

    /** Whether a probe has just failed, so that a later message is unlikely to overtake one that would pass now. */
    private boolean isRejecting;

    /** Each retry of the first suspect after a backoff allows one probe with a later message. */
    private boolean isLaterProbeDue;

    private int laterProbes;
    private boolean hasNewEvidence;
    private String reason = "";
    private long sinceNanos;
    private long acceptedPosition;

    /** The position of the last message of another entry that was used as evidence. */
    private long borrowedPosition;

    /** A message at this position was accepted out of turn. Until the deadline, one rejection makes an earlier message a dead letter. */
    private long skippedToPosition;

    private long skipDeadlineNanos;

    /** Messages that are to be sent are put at the front of {@code unsent}. */
    Suspects(long evidenceLifetimeNanos, Deque<Parcel> unsent, RandomGenerator random) {
        this.evidenceLifetimeNanos = evidenceLifetimeNanos;
        this.unsent = unsent;
        this.policy = new FailurePolicy(MIN_BACKOFF_NANOS, MIN_BACKOFF_NANOS, random);
    }

    void setMaxBackoff(long nanos) {
        policy.setBackoff(Math.min(MIN_BACKOFF_NANOS, nanos), nanos);
    }

    /** Whether the messages of the entry are sent without waiting. */
    boolean isEmpty() {
        return probe == null && rejected.isEmpty() && untried.isEmpty();
    }

    /** How many messages of the window wait here. */
    int size() {
        return overtaken.size() + rejected.size() + untried.size() - (hasSample() ? 1 : 0);
    }

    private boolean hasSample() {
        return !untried.isEmpty() && !untried.last().load.isQueued();
    }

    /** Whether no message is in flight, and the next probe waits for a backoff. */
    boolean isExhausted() {
        return probe == null && overtaken.isEmpty() && !hasNextProbe();
    }

    boolean hasNextProbe() {
        return probe == null && !untried.isEmpty() && hasBudget();
    }

    private boolean hasBudget() {
        return !server.isDown()
                || rejected.isEmpty()
                || (!rejected.last().isAmbiguous && server.failures() < REJECTION_BUDGET);
    }

    /** When the first of the present suspects was rejected. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** The highest position that the server has accepted; 0 if none. */
    long acceptedPosition() {
        return acceptedPosition;
    }

    /** Describes the rejections for operators. */
    String trouble() {
        return "the server has accepted no message since it rejected one: " + reason;
    }

    /** Takes a message that is next to be sent, and returns true, if it has to wait behind suspects. */
    boolean holds(Parcel parcel) {
        if (parcel == probe || isEmpty()) {
            return false;
        }
        if (hasSample()) {
            untried.pollLast();
        }
        return parcel.load.move(parcel, Stage.UNSENT, Stage.HELD) && untried.add(parcel);
    }

    // ---- outcomes

    void started(Parcel parcel, long now) {
        policy.started(parcel.attempts, server, now);
    }

    /** The server has accepted a message, or the message has passed a trial. */
    void accepted(Parcel parcel, long now) {
        if (parcel.attempts.failures() > 0 && !parcel.isAmbiguous) {
            skippedToPosition = 0;
        } else if (parcel == probe && (!parcel.load.isQueued() || !hasBudget())) {
            skipTo(parcel.position, now);
        }
        policy.succeeded(parcel.attempts, server, now);
        acceptedPosition = Math.max(acceptedPosition, parcel.position);
        hasNewEvidence = true;
        probe = parcel == probe ? null : probe;
        if (parcel.isTrial && !isGone(parcel)) {
            parcel.attempts = new FailurePolicy.Attempts();
            untried.add(parcel);
        }
    }

    /** Another entry has delivered the message at a position. Returns whether that is new evidence against the messages that wait here. */
    boolean borrowEvidence(long position, long now) {
        if (rejected.isEmpty() || position <= Math.max(borrowedPosition, rejected.first().position)) {
            return false;
        }
        borrowedPosition = position;
        skipTo(position, now);
        if (rejected.first().isAmbiguous) {
            FailurePolicy.Attempts other = new FailurePolicy.Attempts();
            policy.started(other, server, now);
            policy.succeeded(other, server, now);
        }
        hasNewEvidence = true;
        return true;
    }

    private void skipTo(long position, long now) {
        skippedToPosition = position;
        skipDeadlineNanos = now + evidenceLifetimeNanos;
    }

    /** Takes a message that has failed, unless it is a dead letter now. */
    Verdict failed(Parcel parcel, long now) {
        if (isEmpty()) {
            sinceNanos = now;
        }
        Verdict verdict = policy.failed(parcel.attempts, server, maxFailures(parcel, now), now);
        if (parcel == probe) {
            probe = null;
            isRejecting = verdict == Verdict.RETRY;
        }
        if (verdict == Verdict.RETRY && parcel.load.isQueued()) {
            reason = parcel.rejection;
            boolean isOvertaken = !supportsTrial && parcel.attempts.isBlamed() && !server.isDown();
            (isOvertaken ? overtaken : rejected).add(parcel);
        }
        return verdict;
    }

    private int maxFailures(Parcel parcel, long now) {
        if (parcel.isAmbiguous) {
            return MAX_AMBIGUOUS_FAILURES;
        }
        return parcel.position < skippedToPosition && now - skipDeadlineNanos < 0 ? 1 : MAX_REJECTIONS;
    }

    // ---- probes

    /** Sends the next probe, or lets all messages go on. */
    void decide(long now, boolean linkSupportsTrial) {
        supportsTrial = linkSupportsTrial;
        if (probe != null && (probe.stage == Stage.SETTLED || probe.stage == Stage.STORING)) {
            probe = null;
        }
        if (hasNewEvidence && !isEmpty()) {
            release();
        }
        retryOvertaken(now);
        hasNewEvidence = false;
        if (probe != null || isEmpty()) {
            return;
        }
        if (rejected.isEmpty()) {
            release();
            return;
        }
        Parcel next = nextProbe(now);
        isRejecting = false;
        if (next != null) {
            next.isAlone = true;
            next.isTrial = supportsTrial && (rejected.lower(next) != null || untried.lower(next) != null);
            rejected.remove(next);
            untried.remove(next);
            next.load.move(next, Stage.HELD, Stage.UNSENT);
            probe = next;
            unsent.addFirst(next);
        }
    }

    private void retryOvertaken(long now) {
        Predicate<Parcel> isDue = parcel -> now - parcel.attempts.retryAt() >= 0;
        for (Parcel parcel : overtaken) {
            if (isDue.test(parcel) && parcel.load.move(parcel, Stage.HELD, Stage.UNSENT)) {
                parcel.isAlone = true;
                unsent.addFirst(parcel);
            }
        }
        overtaken.removeIf(isDue);
    }

    private @Nullable Parcel nextProbe(long now) {
        Parcel first = rejected.first();
        if (policy.hasEvidenceAgainst(first.attempts) && !server.isDown()) {
            return first;
        }
        if (hasNextProbe()) {
            return isRejecting ? untried.first() : first;
        }
        if (isRejecting && isLaterProbeDue && rejected.size() + untried.size() > 1) {
            isLaterProbeDue = false;
            return laterProbe();
        }
        isLaterProbeDue = server.isReady(now) && now - first.attempts.retryAt() >= 0;
        return isLaterProbeDue ? first : null;
    }

    /** Any part of the window may be bad, so this takes turns: the newest message, the oldest untried one, the newest, another suspect. */
    private Parcel laterProbe() {
        int turn = laterProbes++ & 3;
        if (!untried.isEmpty() && (turn < 3 || rejected.size() == 1)) {
            return turn == 1 ? untried.first() : untried.last();
        }
        NavigableSet<Parcel> others = rejected.tailSet(rejected.first(), false);
        Parcel next = others.stream()
                .filter(parcel -> parcel.position > revisitedPosition)
                .findFirst()
                .orElseGet(others::first);
        revisitedPosition = next.position;
        return next;
    }

    /** Lets all messages go on, in order. Those that are still suspected get a batch of their own. */
    private void release() {
        probe = null;
        isRejecting = false;
        laterProbes = 0;
        untried.addAll(rejected);
        List<Parcel> next = new ArrayList<>();
        for (Parcel parcel : untried) {
            parcel.isAlone = policy.isAccused(parcel.attempts);
            parcel.isTrial = false;
            parcel.rejection = parcel.isAlone ? parcel.rejection : null;
            if (parcel.load.isQueued() && parcel.load.move(parcel, Stage.HELD, Stage.UNSENT)) {
                next.add(parcel);
            }
        }
        next.addAll(unsent);
        next.sort(IN_ORDER);
        unsent.clear();
        unsent.addAll(next);
        rejected.clear();
        untried.clear();
    }

    /** The link is closed. A sample that was in flight is sent again, like any other probe. */
    void rewind() {
        isRejecting = false;
        if (probe != null && !probe.load.isQueued()) {
            unsent.addAll(probe.load.rewind().stream().filter(probe::equals).toList());
        }
    }

    /** The sample that awaits its response, if any. */
    List<Parcel> sampleInFlight() {
        return probe != null && !probe.load.isQueued() && probe.stage == Stage.IN_FLIGHT ? List.of(probe) : List.of();
    }

    /** Forgets a message that an operator has skipped. */
    void remove(Parcel parcel) {
        rejected.remove(parcel);
        untried.remove(parcel);
        overtaken.remove(parcel);
    }

    /** Forgets the messages that the feed has withdrawn, and a sample. */
    void removeWithdrawn() {
        rejected.removeIf(Suspects::isGone);
        untried.removeIf(Suspects::isGone);
        overtaken.removeIf(Suspects::isGone);
        probe = probe == null || isGone(probe) ? null : probe;
    }

    private static boolean isGone(Parcel parcel) {
        return parcel.load.isWithdrawn() || !parcel.load.isQueued();
    }
}
