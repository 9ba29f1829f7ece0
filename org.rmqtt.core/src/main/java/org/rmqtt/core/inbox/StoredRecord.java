package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * A record of an inbox that has been read back.
 *
 * @param bytes a {@code KeptProto}
 * @param payload the message of an entry that refers to a shared payload; null if {@code bytes} has everything
 * @param backlog null, unless this stands for entries of which only the numbers are given
 */
public record StoredRecord(long number, ByteString bytes, Message payload, boolean isShared, NumberRuns backlog) {
    /** One record. */
    public StoredRecord(long number, ByteString bytes, Message payload, boolean isShared) {
        this(number, bytes, payload, isShared, null);
    }

    static StoredRecord listing(NumberRuns backlog) {
        return new StoredRecord(backlog.first(), ByteString.EMPTY, null, false, backlog);
    }

    /** What another node has sent. */
    public static StoredRecord of(CopyRecordProto received) {
        return received.getBacklogCount() == 0
                ? new StoredRecord(received.getNumber(), received.getRecord(), null, received.getShared())
                : listing(new NumberRuns(received.getBacklogList()));
    }

    /** The record for another node, with its message inside. */
    public CopyRecordProto.Builder toWire() {
        if (backlog != null) {
            return CopyRecordProto.newBuilder().setNumber(number).addAllBacklog(backlog.encoded());
        }
        return CopyRecordProto.newBuilder().setNumber(number).setRecord(whole()).setShared(isShared);
    }

    private ByteString whole() {
        if (payload == null) {
            return bytes;
        }
        try {
            KeptEntryProto.Builder entry = KeptProto.parseFrom(bytes).getEntry().toBuilder();
            return KeptProto.newBuilder()
                    .setEntry(entry.clearMessage().setContent(WireMessages.encode(payload)))
                    .build()
                    .toByteString();
        } catch (InvalidProtocolBufferException e) {
            // the receiver reports it, as it does any record that it cannot parse
            return bytes;
        }
    }

    /** About how many bytes it has, with its message. A listing also counts its entries, which bounds the work that it causes in one turn. */
    public int size() {
        if (backlog != null) {
            return Integer.BYTES * backlog.encoded().size() + (int) (backlog.count() / 2);
        }
        return bytes.size() + (payload == null ? 0 : Weight.of(payload));
    }

    /** A record that is in memory. */
    public static StoredRecord of(RecordRef record) {
        return new StoredRecord(
                record.number(),
                UnsafeByteOperations.unsafeWrap(record.content().bytes()),
                null,
                record.isShared());
    }
}
