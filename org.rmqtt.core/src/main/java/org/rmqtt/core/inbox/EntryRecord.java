package org.rmqtt.core.inbox;

import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.MessageHeader;

/** A record that holds a message. {@link #bytes} includes the message; a shared one is stored apart from its entries. */
interface EntryRecord extends JournalRecord {
    /** Identifies the message if it is to be stored once for all sessions; null if it stays in this record. */
    MessageHeader sharedAs();

    /** The record of the message alone. */
    JournalRecord payload();

    /** The entry with a reference to a payload in place of the message. */
    byte[] bytes(long payloadNumber);
}
