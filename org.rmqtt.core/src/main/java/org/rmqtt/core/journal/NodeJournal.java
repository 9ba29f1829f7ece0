package org.rmqtt.core.journal;

import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.env.Environment;

/** Which journal this node has at present, and whether its inboxes are replicated. Thread-safe. */
public final class NodeJournal {
    private final Environment env;
    private final AtomicLong loops = new AtomicLong();
    private volatile JournalAttachment journal;
    private volatile SessionNumbers sessions = (clientId, epoch) -> SessionNumbers.NOT_KEPT;
    private volatile boolean isReplicated;
    private volatile boolean isIndexFull;

    /** The journal that was detached last; its records are available again when it returns. */
    private volatile JournalAttachment detached;

    /** A journal that has returned and is being rewritten; null otherwise. */
    private volatile JournalAttachment returning;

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
        detached = null;
    }

    /** A journal has returned and is about to be {@linkplain #use used}; the records that survive in it may be dropped already. */
    public void comesBack(JournalAttachment same) {
        returning = same;
    }

    /** Whether records may be dropped from a journal. */
    public boolean isAttached(JournalAttachment some) {
        return some != null && (some == journal || some == returning);
    }

    /** Persists nothing from now on. */
    public void stop() {
        returning = null;
        detached = journal;
        journal = null;
        sessions = (clientId, epoch) -> SessionNumbers.NOT_KEPT;
    }

    /** Sets whether the node is in a cluster that replicates inboxes, with or without a journal. */
    public void setReplicated(boolean replicated) {
        isReplicated = replicated;
    }

    /** Whether the node is in a cluster that replicates inboxes. */
    public boolean isReplicated() {
        return isReplicated;
    }

    /** The current journal, or else the one that was detached last; null if there has been none. */
    public JournalAttachment latest() {
        JournalAttachment current = journal;
        return current == null ? detached : current;
    }

    /** Whether a record may be left to a journal. Not while that returns: the records that stay may have been listed already. */
    public boolean retains(JournalAttachment some) {
        return some == journal || some == latest() && returning == null;
    }

    /** The journal, or null if nothing is persisted. */
    public JournalAttachment current() {
        return journal;
    }

    /** Whether there is a journal. */
    public boolean isOn() {
        return journal != null;
    }

    /** The number by which the journal knows a client's session; {@link SessionNumbers#NOT_KEPT} if there is none. */
    public long sessionOf(String clientId, long epoch) {
        return journal == null ? SessionNumbers.NOT_KEPT : sessions.sessionOf(clientId, epoch);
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
