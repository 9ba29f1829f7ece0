package org.rmqtt.core.inbox;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import org.rmqtt.wire.KeptProto;

/**
 * The entries of an inbox that another node can do without at first: those behind the messages that may be in flight, up to the
 * last checkpoint. Only their numbers are sent, and their records are backfilled later.
 */
public record BacklogRange(long first, long last) {
    /** Everything is sent that this node has. */
    public static final BacklogRange NONE = new BacklogRange(Long.MAX_VALUE, 0);

    /** The range of a replica, given its records of the kind {@link RecordKind#BOUNDARY}. */
    public static BacklogRange of(RecordSet records, List<StoredRecord> boundaries) {
        long upTo = 0;
        int sentBound = 0;
        for (StoredRecord boundary : boundaries) {
            try {
                KeptProto record = KeptProto.parseFrom(boundary.bytes());
                upTo = Math.max(upTo, record.getCheckpoint().getUpTo());
                sentBound = Math.max(sentBound, record.getCheckpoint().getSentBound());
                sentBound = Math.max(
                        sentBound,
                        Math.max(record.getSent().getWindow(), record.getSent().getCount()));
            } catch (InvalidProtocolBufferException e) {
                // the new primary reports the record
                return NONE;
            }
        }
        return of(records, sentBound, upTo);
    }

    static BacklogRange of(RecordSet records, int sentBound, long upTo) {
        if (upTo == 0) {
            return NONE;
        }
        long first = records.next(RecordKind.ENTRY, 1);
        for (int i = 0; i < sentBound && first <= upTo; i++) {
            first = records.next(RecordKind.ENTRY, first + 1);
        }
        return new BacklogRange(Math.min(first, records.next(RecordKind.ABSENT, 1)), upTo);
    }

    /** Whether only the number of a record is sent. */
    public boolean covers(long number, RecordKind kind) {
        return kind == RecordKind.ABSENT || (kind == RecordKind.ENTRY && number >= first && number <= last);
    }
}
