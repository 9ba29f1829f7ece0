package org.rmqtt.bridge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.bridge.Parcel.Stage;

/**
 * The messages of one entry that the server has rejected, until there is evidence of who is at fault (ADR 84).
 *
 * <p>While there are suspects, the entry's messages are sent one at a time, as probes. If a later message is accepted, the suspects before it get a
 * last attempt, and become dead letters if they are rejected again. If none is accepted, the destination is at fault, and all wait.
 * The feed's window bounds them. Confined to the thread of the bridge, except for {@link #accepted}.
 */
final class Suspects {
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Comparator<Parcel> IN_ORDER =
            Comparator.<Parcel>comparingLong(parcel -> parcel.position).thenComparing(parcel -> parcel.load.isQueued());

    private final long evidenceLifetimeNanos;
    private final Deque<Parcel> unsent;
    private final NavigableSet<Parcel> rejected = new TreeSet<>(IN_ORDER);
    private final NavigableSet<Parcel> untried = new TreeSet<>(IN_ORDER);

    /** The highest position that was accepted since the last decision; 0 if none. */
    private final AtomicLong accepted = new AtomicLong();

    /** The attempt whose outcome is awaited. */
    private @Nullable Parcel probe;

    /** The suspect that was last tried again besides the first one. */
    private @Nullable Parcel revisited;

    /** Whether the server has just repeated its rejection, so that a later message is unlikely to overtake one that would pass now. */
    private boolean isRejecting;

    private boolean isRevisitDue;
    private String reason = "";
    private long sinceNanos;
    private long retryNanos;
    private long backoffNanos;

    /** The destination has accepted the message at this position, at {@code acceptedNanos} or shortly before. */
    private long evidencePosition;

    private long acceptedNanos;

    /** Messages that are to be sent are put at the front of {@code unsent}. */
    Suspects(long evidenceLifetimeNanos, Deque<Parcel> unsent) {
        this.evidenceLifetimeNanos = evidenceLifetimeNanos;
        this.unsent = unsent;
    }

    boolean isEmpty() {
        return probe == null && rejected.isEmpty() && untried.isEmpty();
    }

    /** How many messages of the window wait here. */
    int size() {
        return rejected.size() + untried.size();
    }

    /** Whether every message here has been tried, and none is in flight. */
    boolean isExhausted() {
        return probe == null && untried.isEmpty();
    }

    boolean hasNextProbe() {
        return probe == null && !untried.isEmpty();
    }

    /** When the first of the present suspects was rejected. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** Whether the entry works, and has delivered a message since some time. */
    boolean hasAcceptedSince(long nanos) {
        return isEmpty() && evidencePosition > 0 && acceptedNanos - nanos >= 0;
    }

    /** Describes the rejections for operators. */
    String trouble() {
        return "the server has accepted no message since it rejected one: " + reason;
    }

    /** The server has accepted a message; any thread. */
    void accepted(Parcel parcel) {
        accepted.accumulateAndGet(parcel.position, Math::max);
    }

    /** Takes a message that is next to be sent, and returns true, if it has to wait behind suspects. */
    boolean holds(Parcel parcel, long now) {
        if (parcel != probe && !isEmpty() && !parcel.isLastAttempt) {
            return parcel.load.move(parcel, Stage.UNSENT, Stage.HELD) && untried.add(parcel);
        }
        parcel.isLastAttempt |= hasEvidenceAgainst(parcel, now);
        return false;
    }

    private boolean hasEvidenceAgainst(Parcel parcel, long now) {
        return parcel.position < evidencePosition
                && now - acceptedNanos < evidenceLifetimeNanos
                && parcel.load.isQueued();
    }

    /** Takes a message that the server has rejected, or that has passed a trial. */
    void add(Parcel parcel, long now) {
        if (isEmpty()) {
            sinceNanos = now;
            retryNanos = now;
            backoffNanos = FIRST_BACKOFF_NANOS / 2;
        }
        if (parcel == probe) {
            probe = null;
            isRejecting = true;
        }
        String rejection = parcel.rejection;
        if (!parcel.load.isQueued()) {
            return;
        }
        if (rejection == null) {
            untried.add(parcel);
        } else {
            reason = rejection;
            rejected.add(parcel);
        }
    }

    /** Sends the next probe, or lets all messages go on. */
    void decide(long now, long maxBackoffNanos, boolean supportsTrial) {
        long position = accepted.getAndSet(0);
        if (position > 0) {
            evidencePosition =
                    now - acceptedNanos < evidenceLifetimeNanos ? Math.max(evidencePosition, position) : position;
            acceptedNanos = now;
            release(evidencePosition);
        }
        if (probe != null && (probe.stage == Stage.SETTLED || probe.stage == Stage.STORING)) {
            probe = null;
        }
        if (probe != null || isEmpty()) {
            return;
        }
        if (rejected.isEmpty()) {
            release(0);
        } else if (isRejecting && !untried.isEmpty()) {
            send(untried.first(), supportsTrial);
        } else if (isRejecting && isRevisitDue && rejected.size() > 1) {
            // the first suspect may be at fault itself, while the destination is repaired
            Parcel next = revisited == null ? null : rejected.higher(revisited);
            revisited = next == null || next == rejected.first()
                    ? rejected.tailSet(rejected.first(), false).first()
                    : next;
            isRevisitDue = false;
            send(revisited, supportsTrial);
        } else if (now - retryNanos >= 0) {
            backoffNanos = Math.min(2 * backoffNanos, maxBackoffNanos);
            retryNanos = now + backoffNanos;
            isRevisitDue = true;
            send(rejected.first(), false);
        } else if (!untried.isEmpty()) {
            send(rejected.first(), false);
        }
        isRejecting = false;
    }

    private void send(Parcel parcel, boolean isTrial) {
        rejected.remove(parcel);
        untried.remove(parcel);
        parcel.isAlone = true;
        parcel.isTrial = isTrial;
        parcel.load.move(parcel, Stage.HELD, Stage.UNSENT);
        probe = parcel;
        unsent.addFirst(parcel);
    }

    /** Lets all messages go on, in order. The suspects before a position have their last attempt. */
    void release(long position) {
        probe = null;
        revisited = null;
        isRejecting = false;
        if (isEmpty()) {
            return;
        }
        untried.addAll(rejected);
        List<Parcel> next = new ArrayList<>();
        for (Parcel parcel : untried) {
            parcel.isLastAttempt = parcel.rejection != null && parcel.position < position;
            parcel.isAlone = parcel.isLastAttempt;
            parcel.isTrial = false;
            parcel.rejection = parcel.isLastAttempt ? parcel.rejection : null;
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

    /** Forgets the messages that the feed has withdrawn, and a sample. */
    void removeWithdrawn() {
        rejected.removeIf(Suspects::isGone);
        untried.removeIf(Suspects::isGone);
        probe = probe == null || isGone(probe) ? null : probe;
    }

    private static boolean isGone(Parcel parcel) {
        return parcel.load.isWithdrawn() || !parcel.load.isQueued();
    }
}
