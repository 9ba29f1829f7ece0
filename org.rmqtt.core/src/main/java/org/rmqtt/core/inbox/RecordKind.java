package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import java.io.IOException;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.wire.KeptProto;

/** What a replica knows about a record without reading it. */
public enum RecordKind {
    /** Any record that is none of the others. */
    OTHER,
    /** A record that delimits the backlog: a checkpoint, or the record of what was sent. */
    BOUNDARY,
    /** A message for the client. */
    ENTRY,
    /** An entry of which this node knows only the number, until it is backfilled. */
    ABSENT;

    private static final int TAG_TYPE_BITS = 3;

    static RecordKind of(JournalRecord content) {
        if (content instanceof EntryRecord) {
            return ENTRY;
        }
        return content instanceof RawRecord raw ? ofField(firstField(raw.encoded())) : OTHER;
    }

    static RecordKind of(KeptProto record) {
        return ofField(record.getKindCase().getNumber());
    }

    private static int firstField(ByteString encoded) {
        try {
            return encoded.newCodedInput().readTag() >>> TAG_TYPE_BITS;
        } catch (IOException e) {
            // the primary that reads the record reports it
            return 0;
        }
    }

    private static RecordKind ofField(int field) {
        return switch (field) {
            case KeptProto.ENTRY_FIELD_NUMBER -> ENTRY;
            case KeptProto.SENT_FIELD_NUMBER, KeptProto.CHECKPOINT_FIELD_NUMBER -> BOUNDARY;
            default -> OTHER;
        };
    }
}
