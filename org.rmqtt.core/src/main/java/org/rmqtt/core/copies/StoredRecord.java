package org.rmqtt.core.copies;

import org.rmqtt.api.journal.Journal;
import org.rmqtt.wire.KeptProto;

/**
 * A record of a copy, as another primary takes it in.
 *
 * @param number the number that a primary has given it
 * @param record what it says
 * @param isUnread whether it is a message whose content is only in the journal; of the message the record has QoS, number and origin then
 * @param journal the journal of this node that has it, or null
 * @param own the number there
 */
public record StoredRecord(long number, KeptProto record, boolean isUnread, Journal journal, long own) {}
