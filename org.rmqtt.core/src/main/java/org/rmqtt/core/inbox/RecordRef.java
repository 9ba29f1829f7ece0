package org.rmqtt.core.inbox;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.Payload;

/**
 * Where one record of an inbox is: in the journal, in memory, or both. With neither, it is absent or lost.
 *
 * @param number the number that a primary has given the record
 * @param location its number in the journal of this node, or 0
 * @param payload the shared record that holds its message, or null
 * @param content the record if it is in memory, or null
 */
public record RecordRef(
        long number,
        long location,
        @Nullable Payload payload,
        @Nullable JournalRecord content,
        RecordKind kind) {
    static RecordRef absent(long number) {
        return new RecordRef(number, 0, null, null, RecordKind.ABSENT);
    }

    RecordRef withContent(JournalRecord newContent) {
        return new RecordRef(number, location, payload, newContent, kind);
    }

    /** Whether it is an entry that this node can read. */
    public boolean isAvailableEntry() {
        return kind == RecordKind.ENTRY && (location != 0 || content != null);
    }

    /** Whether other sessions hold the same message. */
    public boolean isShared() {
        return payload != null || content instanceof EntryRecord entry && entry.sharedAs() != null;
    }
}
