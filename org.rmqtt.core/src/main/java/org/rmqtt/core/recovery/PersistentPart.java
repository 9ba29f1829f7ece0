package org.rmqtt.core.recovery;

import java.util.function.LongConsumer;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.wire.KeptProto;

/** One kind of what a node keeps over its restart, see {@link JournalBinding}. Called on the thread that brings the journal. */
public interface PersistentPart {
    /** The records of a journal are about to be read; those that were given before are forgotten. */
    default void beginScan(JournalAttachment journal) {}

    /** A record of an earlier process, the oldest first; false if it is of another kind. */
    boolean take(long number, KeptProto record);

    /**
     * All records have been given: brings back what they say, as far as memory does not know better, and writes each change to
     * the journal from now on. May block.
     */
    void restore(JournalAttachment journal);

    /**
     * The journal is back, and what was given is out of date: names the records that must stay all the same, since nothing else has what
     * they say. May block.
     */
    default void stay(JournalAttachment journal, LongConsumer records) {}

    /**
     * The journal is empty but for these, and what was given is out of date: writes all that there is now, and each change from now on. May
     * block.
     */
    void begin(JournalAttachment journal);

    /** Every part has come back: what was due while nobody was there may happen now. */
    default void settled() {}

    /** Writes no more. The parts end in reverse order. */
    void end();

    /** Whether a record shows that this process has used the journal before. */
    default boolean hasWritten(KeptProto record) {
        return false;
    }
}
