package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.wire.WireEntries;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A record of an inbox as the journal of a node that keeps it has it. */
record OwnRecord(long inbox, long number, long set, JournalRecord content) implements JournalRecord {
    private static final Logger LOG = LoggerFactory.getLogger(OwnRecord.class);
    private static final byte[] NOTHING = {};

    /** Takes what {@link #read} finds. */
    @FunctionalInterface
    interface Taker {
        /** The content of the record that has a number in the journal. */
        void take(long own, ByteString content);
    }

    /** Says that all records of a set are there. */
    static OwnRecord mark(long inbox, long set) {
        return new OwnRecord(inbox, 0, set, () -> NOTHING);
    }

    /**
     * Reads records back, in the order of their numbers in the journal as given; those that are not there are left out. On a thread of the
     * journal, also while that cannot be written.
     */
    static void read(Journal journal, long[] own, Taker taker, Runnable done) {
        journal.read(
                own,
                (number, bytes) -> {
                    ByteString content = content(number, bytes);
                    if (content != null) {
                        taker.take(number, content);
                    }
                },
                done);
    }

    private static ByteString content(long number, byte[] bytes) {
        try {
            return KeptProto.parseFrom(bytes).getCopy().getRecord();
        } catch (InvalidProtocolBufferException e) {
            LOG.error("record {} of the journal cannot be read and is left out: {}", number, e.getMessage());
            return null;
        }
    }

    @Override
    public byte[] bytes() {
        return WireEntries.copy(inbox, number, set, content.bytes());
    }

    @Override
    public int weight() {
        return content.weight();
    }
}
