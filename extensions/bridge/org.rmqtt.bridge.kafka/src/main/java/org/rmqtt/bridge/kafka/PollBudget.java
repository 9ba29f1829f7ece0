package org.rmqtt.bridge.kafka;

import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Ends a poll once its records fill a number of bytes; compressed records can be many times larger than their fetch. When a
 * deserializer fails, the consumer returns the records it has and offers the failed one to the next poll.
 */
final class PollBudget implements Deserializer<byte[]> {
    private final long maxBytes;
    private long usedBytes;

    PollBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Begins the next poll. */
    void reset() {
        usedBytes = 0;
    }

    @Override
    public byte[] deserialize(String topic, byte[] value) {
        if (usedBytes > maxBytes) {
            throw new SerializationException("the poll has reached its size limit");
        }
        usedBytes += value == null ? 0 : value.length;
        return value;
    }
}
