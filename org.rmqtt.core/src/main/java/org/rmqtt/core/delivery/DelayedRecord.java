package org.rmqtt.core.delivery;

import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;

/** A delayed message as the journal keeps it. */
public record DelayedRecord(Message message, long dueMillis) implements JournalRecord {
    @Override
    public byte[] bytes() {
        return KeptProto.newBuilder()
                .setDelayed(KeptDelayedProto.newBuilder()
                        .setMessage(WireMessages.encode(message))
                        .setDueMillis(dueMillis))
                .build()
                .toByteArray();
    }

    @Override
    public int weight() {
        return Weight.of(message);
    }
}
