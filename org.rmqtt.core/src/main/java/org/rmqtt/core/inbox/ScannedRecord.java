package org.rmqtt.core.inbox;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;

/**
 * The fields that recovery needs from a journal record of an inbox. They are decoded in place, because the generated parser creates about
 * 30 objects for a queued message, and a journal may have millions. The message is validated when it is loaded.
 */
public final class ScannedRecord {
    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int FIXED64 = WireFormat.WIRETYPE_FIXED64;
    private static final int DELIMITED = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** The whole record. */
    final byte[] bytes;

    // of KeptCopyProto
    long inbox;
    long set;
    long number;
    long ownerInbox;
    long ownerSession;

    // where the record inside that is in the bytes
    int recordStart;
    int recordEnd;

    /** Whether that record is an entry; the other fields are set only then. */
    boolean isEntry;

    // of KeptEntryProto
    long payloadLocation;
    int flags;
    int packetId;
    long order;
    String share = "";
    int contentBytes;

    // of the message, if that is inside the entry; as in MessageHeader
    long messageNumber;
    boolean isOnce;
    int size;

    ScannedRecord(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Null if the record is of another kind, is malformed, or has a field that only a cluster writes into a mark. */
    public static @Nullable ScannedRecord parse(byte[] record) {
        if (record.length == 0 || record[0] != (KeptProto.COPY_FIELD_NUMBER << 3 | DELIMITED)) {
            return null;
        }
        ScannedRecord scanned = new ScannedRecord(record);
        try {
            CodedInputStream in = CodedInputStream.newInstance(record, 0, record.length);
            in.readTag();
            int outer = enter(in);
            boolean isKnown = scanned.readEnvelope(in);
            in.popLimit(outer);
            return isKnown && in.isAtEnd() ? scanned : null;
        } catch (IOException e) {
            // the generated parser reports it
            return null;
        }
    }

    /** Limits a stream to the nested message that follows; returns the previous limit. */
    private static int enter(CodedInputStream in) throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    /** False at a field that it does not decode. */
    private boolean readEnvelope(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case KeptCopyProto.INBOX_FIELD_NUMBER << 3 | VARINT -> inbox = in.readInt64();
                case KeptCopyProto.NUMBER_FIELD_NUMBER << 3 | VARINT -> number = in.readInt64();
                case KeptCopyProto.SET_FIELD_NUMBER << 3 | FIXED64 -> set = in.readFixed64();
                case KeptCopyProto.OWNER_INBOX_FIELD_NUMBER << 3 | VARINT -> ownerInbox = in.readInt64();
                case KeptCopyProto.OWNER_SESSION_FIELD_NUMBER << 3 | VARINT -> ownerSession = in.readInt64();
                case KeptCopyProto.RECORD_FIELD_NUMBER << 3 | DELIMITED -> readRecord(in);
                default -> {
                    return false;
                }
            }
        }
        return true;
    }

    private void readRecord(CodedInputStream in) throws IOException {
        int outer = enter(in);
        recordStart = in.getTotalBytesRead();
        recordEnd = recordStart + in.getBytesUntilLimit();
        isEntry = in.readTag() == (KeptProto.ENTRY_FIELD_NUMBER << 3 | DELIMITED);
        if (isEntry) {
            readEntry(in);
        }
        isEntry &= in.isAtEnd();
        in.skipRawBytes(in.getBytesUntilLimit());
        in.popLimit(outer);
    }

    private void readEntry(CodedInputStream in) throws IOException {
        int outer = enter(in);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case KeptEntryProto.MESSAGE_FIELD_NUMBER << 3 | VARINT -> payloadLocation = in.readInt64();
                case KeptEntryProto.FLAGS_FIELD_NUMBER << 3 | VARINT -> flags = in.readInt32();
                case KeptEntryProto.PACKET_ID_FIELD_NUMBER << 3 | VARINT -> packetId = in.readInt32();
                case KeptEntryProto.SHARE_FIELD_NUMBER << 3 | DELIMITED -> share = in.readStringRequireUtf8();
                case KeptEntryProto.ORDER_FIELD_NUMBER << 3 | VARINT -> order = in.readInt64();
                case KeptEntryProto.CONTENT_FIELD_NUMBER << 3 | DELIMITED -> readMessage(in);
                default -> in.skipField(tag);
            }
        }
        in.popLimit(outer);
    }

    private void readMessage(CodedInputStream in) throws IOException {
        int outer = enter(in);
        contentBytes = in.getBytesUntilLimit();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case MessageProto.TOPIC_FIELD_NUMBER << 3 | DELIMITED ->
                    size += in.readString().length();
                case MessageProto.PAYLOAD_FIELD_NUMBER << 3 | DELIMITED -> {
                    int length = in.readRawVarint32();
                    in.skipRawBytes(length);
                    size += length;
                }
                case MessageProto.QOS_FIELD_NUMBER << 3 | VARINT ->
                    isOnce |= in.readInt32() == QoS.EXACTLY_ONCE.value();
                case MessageProto.ORIGIN_FIELD_NUMBER << 3 | DELIMITED -> readOrigin(in);
                case MessageProto.NUMBER_FIELD_NUMBER << 3 | FIXED64 -> messageNumber = in.readFixed64();
                default -> in.skipField(tag);
            }
        }
        in.popLimit(outer);
    }

    @SuppressWarnings("EnumOrdinal")
    private void readOrigin(CodedInputStream in) throws IOException {
        int outer = enter(in);
        int kind = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == (OriginProto.KIND_FIELD_NUMBER << 3 | VARINT)) {
                kind = in.readInt32();
            } else {
                in.skipField(tag);
            }
        }
        isOnce |= kind == Origin.Kind.LASTWILL.ordinal();
        in.popLimit(outer);
    }
}
