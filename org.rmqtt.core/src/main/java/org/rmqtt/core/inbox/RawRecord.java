package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.wire.KeptProto;

/** A record that is already encoded. */
record RawRecord(ByteString encoded) implements JournalRecord {
    static RawRecord of(KeptProto.Builder record) {
        return new RawRecord(record.build().toByteString());
    }

    @Override
    public byte[] bytes() {
        return encoded.toByteArray();
    }

    @Override
    public int weight() {
        return encoded.size();
    }
}
