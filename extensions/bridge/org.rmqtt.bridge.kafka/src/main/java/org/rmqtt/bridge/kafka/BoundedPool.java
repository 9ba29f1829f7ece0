package org.rmqtt.bridge.kafka;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;

/** Allocates the buffers for Kafka's responses, up to a limit for each. */
public record BoundedPool(int maxBytes) implements MemoryPool {
    private static final int TLS_ALERT = 0x1503;
    private static final int TLS_HANDSHAKE = 0x1603;

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        if (bytes >>> 16 == TLS_ALERT || bytes >>> 16 == TLS_HANDSHAKE) {
            throw new InvalidReceiveException("the server seems to expect TLS");
        }
        if (bytes > maxBytes) {
            throw new InvalidReceiveException("a response of " + bytes + " bytes exceeds the limit of " + maxBytes);
        }
        return ByteBuffer.allocate(bytes);
    }

    @Override
    public void release(ByteBuffer buffer) {}

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
