package org.rmqtt.core.inbox;

/** The other replicas of an inbox, as its primary sees them. Confined to the session's loop. */
public interface Followers {
    /** The position has advanced; {@code dropped} is the number of the record that was removed, or 0 after an append. */
    void changed(long dropped);

    /** The highest position that all replicas have, given that of this node; -1 if there is none. */
    long committed(long synced);

    /** This node has synced more. */
    void synced();

    /** Whether this node is still the primary, which alone writes checkpoints. */
    boolean mayCheckpoint();

    /** Whether every replica has synced the record of an entry of the backlog. */
    boolean isBackfilled(long record);

    /** The client waits for the backfill; runs an action once, when that has advanced. False if no backfill runs. */
    boolean awaitBackfill(Runnable action);

    /** This node has attached another journal. */
    void journalChanged();

    /** Whether a full follower cannot be replaced, although other nodes still send messages here. The session must then reject them. */
    boolean isBoundToFullFollower();

    /** The session has ended, but this node goes on to fetch its absent entries, until {@link #end}. */
    void drain();

    /** This node is no longer the primary, or the session has ended. */
    void end();
}
