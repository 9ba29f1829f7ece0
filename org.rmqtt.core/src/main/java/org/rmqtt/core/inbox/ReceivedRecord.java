package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;

/** Turns a record that another node has sent into one for the journal. */
public final class ReceivedRecord {
    private ReceivedRecord() {}

    /** The record; that of a shared message can be stored apart from the message. */
    public static JournalRecord of(CopyRecordProto received) {
        ByteString bytes = received.getRecord();
        if (received.getShared()) {
            try {
                CodedInputStream in = bytes.newCodedInput();
                in.enableAliasing(true);
                KeptEntryProto entry = KeptProto.parser().parseFrom(in).getEntry();
                return new Shared(bytes, entry, MessageHeader.parse(entry.getContent()));
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                // it is stored as it came, and reported by the primary that reads it
                return new RawRecord(bytes);
            }
        }
        return new RawRecord(bytes);
    }

    private record Shared(ByteString whole, KeptEntryProto entry, MessageHeader sharedAs) implements EntryRecord {
        @Override
        public byte[] bytes() {
            return whole.toByteArray();
        }

        @Override
        public int weight() {
            return whole.size();
        }

        @Override
        public JournalRecord payload() {
            return new RawRecord(KeptProto.newBuilder()
                    .setMessage(entry.getContent())
                    .build()
                    .toByteString());
        }

        @Override
        public byte[] bytes(long payloadNumber) {
            return KeptProto.newBuilder()
                    .setEntry(entry.toBuilder().clearContent().setMessage(payloadNumber))
                    .build()
                    .toByteArray();
        }
    }
}
