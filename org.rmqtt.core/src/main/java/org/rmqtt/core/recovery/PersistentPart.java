package org.rmqtt.core.recovery;

import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.inbox.RecordSummary;
import org.rmqtt.core.inbox.ScannedRecord;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.wire.KeptProto;

/** One kind of what a node keeps over its restart, see {@link JournalBinding}. Called on the thread that brings the journal. */
public interface PersistentPart {
    /** The records of a journal are about to be read; those that were given before are forgotten. */
    default void beginScan(JournalAttachment journal) {}

    /** A record of an earlier process, the oldest first; false if it is of another kind. */
    boolean take(long number, KeptProto record);

    /** The same for a record that has not been read. */
    default boolean take(long number, RecordSummary summary) {
        return false;
    }

    /** The same for a record of an inbox. */
    default boolean take(long number, ScannedRecord record) {
        return false;
    }

    /** All parts are about to be restored. */
    default void beforeRestore() {}

    /**
     * All records have been given: brings back what they say, as far as memory does not know better. Writes the state in memory,
     * and each change from now on, to this journal instead of any previous one. May block.
     */
    void restore(JournalAttachment journal);

    /** Every part has come back: what was due while nobody was there may happen now. */
    default void settled() {}

    /** The journal is about to stop, and may not return: reads what only it has, as far as that fits. May block. */
    default void loadIntoMemory() {}

    /** The journal is about to be suspended: it still accepts changes afterwards, but cannot be read. May block. */
    default void suspend(boolean isForGood) {}

    /** The suspended journal is back. May block. */
    default void resume() {}

    /** The suspended journal has begun or ceased to confirm changes without persisting them. */
    default void setMemoryOnly(boolean isMemoryOnly) {}

    /** Whether another journal could be written from memory without a loss. May block. */
    default boolean isInMemory() {
        return true;
    }

    /** Whether any client relies on this node already. */
    default boolean hasClients() {
        return false;
    }

    /** Tells the next process that a journal lacks changes that this one has confirmed. */
    default void markIncomplete(Journal journal) {}

    /** Whether a record shows that this process has used the journal before. */
    default boolean hasWritten(KeptProto record) {
        return false;
    }
}
