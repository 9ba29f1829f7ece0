package org.rmqtt.core.copies;

import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;

/** One record of an inbox at its primary, in the order of their numbers. Confined to the loop of the session. */
public final class CopyRecord {
    final long number;

    /** Makes the bytes whenever a copy or a journal wants them; null if only the journal of this node has them. */
    JournalRecord content;

    CopyRecord before;
    CopyRecord next;

    /** The journal of this node that has it too, or null. */
    Journal journal;

    long own;

    CopyRecord(long number, JournalRecord content) {
        this.number = number;
        this.content = content;
    }
}
