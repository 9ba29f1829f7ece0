package org.rmqtt.core.journal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.capacity.StoreUsage;

/** Which journal this node has at present, and whether its inboxes are replicated. Thread-safe. */
public final class NodeJournal {
    private final Environment env;
    private final AtomicLong loops = new AtomicLong();
    private final CompletableFuture<Void> recovery = new CompletableFuture<>();
    private volatile JournalAttachment journal;
    private volatile SessionNumbers sessions = (clientId, epoch) -> SessionNumbers.NOT_KEPT;
    private volatile boolean isReplicated;
    private volatile boolean isIndexFull;

    private volatile boolean isRequired;
    private volatile ClusterCapacity clusterCapacity = ClusterCapacity.AVAILABLE;
    private volatile Runnable fullListener = () -> {};

    /** A node without a journal. */
    public NodeJournal(Environment env) {
        this.env = env;
    }

    /** The environment of the node. */
    public Environment env() {
        return env;
    }

    /** Persists to this journal from now on. */
    public void use(JournalAttachment newJournal, SessionNumbers newSessions) {
        sessions = newSessions;
        journal = newJournal;
    }

    /** Sets whether the configuration demands a journal. */
    public void setRequired(boolean required) {
        isRequired = required;
    }

    /** Whether the configuration demands a journal. */
    public boolean isRequired() {
        return isRequired;
    }

    /** Completed when the stored state has been loaded. */
    public CompletableFuture<Void> recovery() {
        return recovery;
    }

    /** Whether the node does not know its stored sessions yet. It then admits no client, and joins no cluster. */
    public boolean awaitsRecovery() {
        return isRequired && !recovery.isDone();
    }

    /** Sets whether the node is in a cluster that replicates inboxes, with or without a journal. */
    public void setReplicated(boolean replicated) {
        isReplicated = replicated;
    }

    /** Whether the node is in a cluster that replicates inboxes. */
    public boolean isReplicated() {
        return isReplicated;
    }

    /** The journal if a read would start now, or null. */
    public JournalAttachment readable() {
        JournalAttachment current = journal;
        return current == null || current.backend().isSuspended() ? null : current;
    }

    /** The journal, which may be suspended; null if the node has never had one. */
    public JournalAttachment current() {
        return journal;
    }

    /** Whether acknowledgements wait for a journal, even for an absent one. */
    public boolean isOn() {
        JournalAttachment current = journal;
        return current != null && !current.backend().isMemoryOnly();
    }

    /** The number by which the journal knows a client's session; {@link SessionNumbers#NOT_KEPT} if there is none. */
    public long sessionOf(String clientId, long epoch) {
        return isOn() ? sessions.sessionOf(clientId, epoch) : SessionNumbers.NOT_KEPT;
    }

    /** Sets whether the heap has no room for the index of more records. Publishers are then treated as with a full disk. */
    public void setIndexFull(boolean full) {
        isIndexFull = full;
    }

    /** Whether the storage accepts more. */
    public boolean hasRoom() {
        Journal current = journal;
        return current == null || !isIndexFull && current.hasRoom();
    }

    /** See {@link JournalAttachment#isUnwritable}. */
    public boolean isUnwritable() {
        JournalAttachment current = journal;
        return current != null && (isIndexFull || current.isUnwritable());
    }

    /** Whether the journal itself is full or has failed, whatever the memory for its index allows. */
    public boolean isStorageFull() {
        JournalAttachment current = journal;
        return current != null && current.isUnwritable();
    }

    /** How full the journal is. */
    public StoreUsage usage() {
        Journal current = journal;
        return current == null ? StoreUsage.UNLIMITED : new StoreUsage(current.usedBytes(), current.limitBytes());
    }

    /** By how much the records that compaction cannot remove exceed the size at which the quota makes the journal full. */
    public long excessBytes() {
        Journal current = journal;
        long excess = current == null ? 0 : current.usedBytes() - current.quotaBytes();
        return current == null || excess <= 0 ? 0 : Math.max(0, excess - current.reclaimableBytes());
    }

    /** Whether other files leave the journal less than a tenth of its quota, so that its content is not why it is full. */
    public boolean isCrowdedOut() {
        Journal current = journal;
        return current != null && current.limitBytes() < current.quotaBytes() / 10;
    }

    /** The capacity of the storages of all nodes. */
    public ClusterCapacity clusterCapacity() {
        return clusterCapacity;
    }

    /** Sets that. */
    public void setClusterCapacity(ClusterCapacity capacity) {
        clusterCapacity = capacity;
    }

    /** Sets what runs on a loop after each write to a full journal, before its publishers are acknowledged. */
    public void whenFull(Runnable listener) {
        fullListener = listener;
    }

    void written() {
        JournalAttachment current = journal;
        if (isReplicated
                && current != null
                && (!current.trouble().isEmpty()
                        || (usage().isInReserve()
                                && clusterCapacity.of(clusterCapacity.ownNode()) == Capacity.AVAILABLE))) {
            fullListener.run();
        }
    }

    /** Notes that a loop has persistent sessions; that is never reset. */
    void hasSessions(int loop) {
        long bit = 1L << loop;
        if ((loops.get() & bit) == 0) {
            loops.accumulateAndGet(bit, (all, more) -> all | more);
        }
    }

    /** A bit for each loop that has had persistent sessions; 0 while nothing is persisted or replicated. */
    public long loops() {
        return journal == null && !isReplicated ? 0 : loops.get();
    }
}
