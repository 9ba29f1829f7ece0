package org.rmqtt.core.journal;

import java.lang.ref.WeakReference;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.wire.WireMessages;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;

/**
 * What the journal of a node has of one message for all sessions that hold it: its content, and, if it came with QoS 2, the record by
 * which it counts. Those who hold the message need this also when its content is in no memory any more. Thread-safe.
 */
final class StoredMessage {
    // guarded by this
    private Journal journal;
    private long number;
    private int users;
    private long received;
    private long publisher;
    private int packetId;
    private boolean isReleased = true;
    private boolean isUntold;

    /** How many users have only this, and the content if somebody else has it in memory. */
    private int shelved;

    private WeakReference<Message> content;

    /** A message of which nothing is written yet. */
    StoredMessage() {}

    /** A message of an earlier process, whose journal is {@linkplain #restored still to be named}. */
    StoredMessage(long number) {
        this.number = number;
    }

    /** All that an earlier process has kept is read. What nobody needs is dropped. */
    synchronized void restored(Journal itsJournal) {
        journal = itsJournal;
        if (users == 0 && number != 0) {
            journal.drop(number);
            number = 0;
        }
        if (users == 0 && received != 0 && isReleased) {
            journal.drop(received);
            received = 0;
        }
    }

    /** Whether there is a record by which the message counts. */
    synchronized boolean isReceived() {
        return received != 0;
    }

    /** The record by which the message counts; false if another one says more. */
    synchronized boolean restoreReceived(long itsNumber, KeptReceivedProto record) {
        if (received != 0) {
            return false;
        }
        received = itsNumber;
        publisher = record.getSession();
        packetId = record.getPacketId();
        isReleased = publisher == SessionNumbers.NOT_KEPT;
        return true;
    }

    /** A session of an earlier process holds the message. */
    synchronized void restoreUser() {
        users++;
    }

    /** The publisher has a session that is kept. */
    synchronized void from(long session, int itsPacketId) {
        publisher = session;
        packetId = itsPacketId;
        isReleased = false;
    }

    /** The message counts, with all its entries; without a journal, that is told to the one that comes back. */
    synchronized void complete(Journal current) {
        if (current == null) {
            isUntold = true;
            return;
        }
        goTo(current);
        if (users > 0 || !isReleased) {
            received = append();
        }
    }

    private long append() {
        KeptReceivedProto.Builder proto = KeptReceivedProto.newBuilder().setMessage(users > 0 ? number : 0);
        if (!isReleased) {
            proto.setSession(publisher).setPacketId(packetId);
        }
        KeptProto record = KeptProto.newBuilder().setReceived(proto).build();
        return journal.append(record::toByteArray);
    }

    /** The publisher has released the packet identifier. */
    synchronized void release(Journal current) {
        if (!isReleased) {
            isReleased = true;
            if (received != 0 && journal == current) {
                long before = received;
                received = users > 0 ? append() : 0;
                journal.drop(before);
            }
        }
    }

    /** What was written is in another journal if that is a new one: it is gone. */
    private void goTo(Journal current) {
        if (current != journal) {
            journal = current;
            number = 0;
            users = 0;
            received = 0;
        }
    }

    /** An entry is about to be written: the record of the message that it names. */
    synchronized long use(Journal current, Message message) {
        goTo(current);
        users++;
        if (number == 0) {
            number = current.append(new Content(message));
        }
        return number;
    }

    /** An entry is gone. */
    synchronized void leave(Journal current) {
        if (current == journal && --users == 0) {
            if (number != 0) {
                journal.drop(number);
            }
            number = 0;
            if (received != 0 && isReleased) {
                journal.drop(received);
                received = 0;
            }
        }
    }

    // ---- content that is not in memory

    /** The record of the message. */
    synchronized long number() {
        return number;
    }

    /** A session leaves the message to the journal; true if it is the first one that does. */
    synchronized boolean shelve() {
        return shelved++ == 0;
    }

    /** A session has its message back, or needs it no more; true if it was the last one. */
    synchronized boolean unshelve() {
        return --shelved == 0;
    }

    /** Somebody has the message in memory: others that hold it need not read it as long as he has. */
    synchronized void remember(Message message) {
        if (users > 1) {
            content = new WeakReference<>(message);
        }
    }

    /** The journal is back: those who have only this go on with the records that there are, the others write theirs anew. */
    synchronized void stay(Journal newJournal, LongConsumer records) {
        if (journal != newJournal) {
            journal = newJournal;
            users = shelved;
            if (JournalAttachment.hasLost(newJournal, number)) {
                // sessions that have the message in memory write it again
                number = 0;
            } else {
                records.accept(number);
            }
            if (received != 0 && isReleased || isUntold) {
                // that may have happened while there was no journal
                received = append();
                isUntold = false;
            } else if (received != 0) {
                records.accept(received);
            }
        }
    }

    /** The message if anybody has it in memory, or null. */
    synchronized Message content() {
        return content == null ? null : content.get();
    }

    /** The record of a message, made when it is written. */
    private record Content(Message message) implements JournalRecord {
        @Override
        public byte[] bytes() {
            return KeptProto.newBuilder()
                    .setMessage(WireMessages.encode(message))
                    .build()
                    .toByteArray();
        }

        @Override
        public int weight() {
            return Weight.of(message);
        }
    }
}
