package org.rmqtt.core.inbox;

import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.LoopJournal;

/**
 * The records of an inbox at its primary, which numbers them. Every append and drop advances the <em>position</em>. A position is
 * <em>committed</em> when every replica has synced it: this node's journal, and in a cluster the {@link Followers}. Confined to the
 * session's loop.
 */
public final class InboxLog implements LoopJournal.Syncable {
    private enum State {
        OPEN,
        ENDED,
        HANDED_OVER,
        SURRENDERED
    }

    private static final class Waiter {
        final long position;
        final Runnable action;
        Waiter next;

        Waiter(long position, Runnable action) {
            this.position = position;
            this.action = action;
        }
    }

    private final RecordSet records;
    private final LoopJournal journal;
    private State state = State.OPEN;

    /** Null on a single node. */
    private Followers followers;

    /** What backfills the entries of a log that is handed over; otherwise null. */
    private Followers drainSource;

    private long lastNumber;
    private long position;
    private long synced;
    private long committed;
    private long backlogUpTo;
    private int sentBound;
    private boolean isSyncRequested;

    // a linked queue, which an idle session does not pay for; both are null if it is empty
    private Waiter firstWaiter;
    private Waiter lastWaiter;

    private InboxLog(RecordSet records, LoopJournal journal, long committed) {
        this.records = records;
        this.journal = journal;
        this.lastNumber = records.lastNumber();
        this.synced = committed;
        this.committed = committed;
        journal.hasSessions();
    }

    /** Continues with records that every replica is known to have. */
    public static InboxLog committed(RecordSet records, LoopJournal journal) {
        return new InboxLog(records, journal, 0);
    }

    /** Continues with the records of one replica; nothing is committed until all replicas have confirmed them. */
    public static InboxLog uncommitted(RecordSet records, LoopJournal journal) {
        InboxLog log = new InboxLog(records, journal, -1);
        log.sync();
        return log;
    }

    /** The records. */
    public RecordSet records() {
        return records;
    }

    /** The number of the newest record that was appended. */
    public long lastNumber() {
        return lastNumber;
    }

    /** How many changes this primary has made. */
    public long position() {
        return position;
    }

    /** The position that this node has synced; -1 if not even the initial records are. */
    public long synced() {
        return synced;
    }

    /** The committed position; -1 if not even the initial records are committed. */
    public long committed() {
        return committed;
    }

    /** Whether this node is still the primary of a live session. */
    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Whether another node has become the primary. */
    public boolean isSurrendered() {
        return state == State.SURRENDERED;
    }

    /** The record number up to which the last checkpoint covers the entries; 0 if there is none. */
    public long backlogUpTo() {
        return backlogUpTo;
    }

    /** Whether a checkpoint covers any live entry. */
    public boolean hasBacklog() {
        return backlogUpTo != 0 && records.firstEntry() <= backlogUpTo;
    }

    /** The entries that a new follower gets later. */
    public BacklogRange backlog() {
        return BacklogRange.of(records, sentBound, backlogUpTo);
    }

    void extendBacklog(long upTo) {
        backlogUpTo = Math.max(backlogUpTo, upTo);
    }

    /** At most so many of the oldest entries are in flight. */
    int sentBound() {
        return sentBound;
    }

    void setSentBound(int entries) {
        sentBound = entries;
    }

    boolean mayCheckpoint() {
        return followers != null && followers.mayCheckpoint();
    }

    /** Whether no replica lacks the record of an entry; otherwise an action runs when that may have changed. */
    boolean isBackfilled(long record, Runnable otherwise) {
        boolean isBackfilled = record > backlogUpTo || followers == null || followers.isBackfilled(record);
        if (!isBackfilled) {
            followers.awaitBackfill(otherwise);
        }
        return isBackfilled;
    }

    /** Runs an action when more absent entries have arrived; false if none can. */
    boolean awaitBackfill(Runnable action) {
        Followers source = followers == null ? drainSource : followers;
        return source != null && source.awaitBackfill(action);
    }

    /** Drops an absent entry that no node has. */
    public void dropAbsent(long number) {
        if (isHandedOver()) {
            records.remove(number);
        } else {
            drop(number);
        }
    }

    /** Sets the other replicas; null for none. */
    public void replicateTo(Followers newFollowers) {
        Followers before = followers;
        followers = newFollowers;
        if (before != null) {
            before.end();
        }
        advance();
    }

    /** Appends a record and returns its number; 0 if the log is closed. */
    long append(JournalRecord content) {
        if (!isOpen()) {
            return 0;
        }
        records.add(++lastNumber, content, true);
        changed(0);
        return lastNumber;
    }

    /** Removes a record; 0 stands for none. */
    void drop(long number) {
        if (number != 0 && !isSurrendered() && !isHandedOver() && records.remove(number) && isOpen()) {
            changed(number);
        }
    }

    /** The mark has changed: nothing more is committed until that is synced. */
    public void touch() {
        changed(0);
        sync();
    }

    private void changed(long dropped) {
        position++;
        if (followers != null) {
            followers.changed(dropped);
        }
    }

    /**
     * Runs an action when the current position is committed, or the log closes. In the latter case the senders see to it that the
     * next primary gets what was not committed.
     */
    public void whenCommitted(Runnable action) {
        if (!isOpen() || committed >= position) {
            action.run();
            return;
        }
        Waiter waiter = new Waiter(position, action);
        if (lastWaiter == null) {
            firstWaiter = waiter;
        } else {
            lastWaiter.next = waiter;
        }
        lastWaiter = waiter;
        sync();
    }

    /** Whether anything waits for a commit. */
    public boolean hasWaiters() {
        return firstWaiter != null;
    }

    /** Runs an action when this node has synced everything until now, also what did not advance the position. */
    public void whenSynced(Runnable action) {
        journal.whenKept(action);
    }

    /** Requests an fsync. Without one, changes that nobody waits for reach the disk with later ones. */
    public void sync() {
        if (!isSyncRequested && synced < position) {
            isSyncRequested = true;
            journal.sync(this);
        }
    }

    @Override
    public Runnable beginSync() {
        isSyncRequested = false;
        long upTo = position;
        return () -> {
            synced = Math.max(synced, upTo);
            advance();
            if (followers != null) {
                followers.synced();
            }
        };
    }

    /** Commits what all replicas have now. */
    public void advance() {
        committed = Math.max(committed, followers == null ? synced : followers.committed(synced));
        while (firstWaiter != null && firstWaiter.position <= committed) {
            releaseFirstWaiter();
        }
    }

    private void releaseFirstWaiter() {
        Waiter first = firstWaiter;
        firstWaiter = first.next;
        // once promoted, a dead waiter would keep all its successors alive
        first.next = null;
        if (firstWaiter == null) {
            lastWaiter = null;
        }
        first.action.run();
    }

    /** The session has ended. Records that are only in the journal are dropped by the queue, which may read them first. */
    void end() {
        if (isOpen()) {
            records.clearLoaded();
            close(State.ENDED);
        }
    }

    /** The session has ended, but other members of shared groups get its entries. The records stay, and so does their backfill. */
    public EndedInbox handOver() {
        assert isOpen();
        // first, because it reads records that are in memory
        EndedInbox ended = new EndedInbox(records, journal, this);
        records.evictAll();
        drainSource = followers;
        followers = null;
        close(State.HANDED_OVER);
        if (drainSource != null) {
            drainSource.drain();
        }
        return ended;
    }

    /** Whether {@link #handOver} has ended the log. */
    public boolean isHandedOver() {
        return state == State.HANDED_OVER;
    }

    void endDrain() {
        Followers source = drainSource;
        drainSource = null;
        if (source != null) {
            source.end();
        }
    }

    /** Another node is the primary: returns the records, which this log no longer touches; null if the log is closed. */
    public RecordSet surrender() {
        if (!isOpen()) {
            return null;
        }
        records.evictAll();
        close(State.SURRENDERED);
        return records;
    }

    private void close(State closed) {
        state = closed;
        Followers before = followers;
        followers = null;
        if (before != null) {
            before.end();
        }
        while (firstWaiter != null) {
            releaseFirstWaiter();
        }
    }
}
