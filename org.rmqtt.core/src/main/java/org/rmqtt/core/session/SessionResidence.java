package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.connection.SessionLoop;

/** The {@link Residence} of a session, and which messages this node delivers to it. Changed on the session's loop unless stated. */
public final class SessionResidence {
    private static final long NOT_OWNED = -1;

    private volatile Residence state;

    /** The log index from which this node owns the client; 0 if the session began here. */
    private volatile long ownedFrom;

    private volatile boolean isReplaced;
    private boolean hasUnsubscribed;

    /** Null unless somebody waits for the end of the recovery. */
    private List<Runnable> waiters;

    SessionResidence(Residence initial, long ownedFrom) {
        this.state = initial;
        this.ownedFrom = ownedFrom;
    }

    Residence state() {
        return state;
    }

    /** Moves to another state; those who wait for the recovery continue in a later task. */
    void moveTo(Residence next, SessionLoop loop) {
        if (!state.mayBecome(next)) {
            throw new IllegalStateException("invalid session transition from " + state + " to " + next);
        }
        state = next;
        if (waiters != null) {
            waiters.forEach(loop::execute);
            waiters = null;
        }
    }

    void whenRecovered(Runnable action) {
        waiters = waiters == null ? new ArrayList<>(1) : waiters;
        waiters.add(action);
    }

    /** Whether the content is still to come from a replica; any thread. */
    public boolean isRecovering() {
        return state == Residence.RECOVERING;
    }

    /** Whether another node owns the client, although the session may not have learned that yet; any thread. */
    boolean isDisowned() {
        return ownedFrom == NOT_OWNED;
    }

    /** Whether this node has owned the client since exactly this index; any thread. */
    public boolean isOwnedSince(long index) {
        return ownedFrom == index;
    }

    /** Whether a message that was routed at an index is for this node to deliver; any thread. Others follow the client. */
    public boolean takes(long index) {
        long from = ownedFrom;
        return from != NOT_OWNED && from <= index;
    }

    /**
     * Another node owns the client; the applier calls this before the routes change. They change one by one, and a message on a
     * later route would overtake one that has missed an earlier route and follows the client.
     */
    public void disown() {
        ownedFrom = NOT_OWNED;
    }

    /** A clean start has replaced the session, which ends in a later task; called by the applier. */
    void markReplaced() {
        isReplaced = true;
    }

    /** Whether the client's record and inbox in the shared state belong to a newer session; any thread. */
    public boolean isReplaced() {
        return isReplaced;
    }

    /** The client is giving up a subscription that it may have had when it came to this node. */
    public void markUnsubscribed() {
        hasUnsubscribed = true;
    }

    /** Whether it may lack a subscription with which the client came to this node. One that began here has replaced that session. */
    boolean mayLackSubscriptions() {
        return hasUnsubscribed || ownedFrom == 0;
    }

    /** The node is alone again, and log indexes mean something else; any thread. */
    public void resetOwnership() {
        ownedFrom = 0;
    }
}
