package org.apache.kafka.common.memory;

import java.nio.ByteBuffer;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.kafka.BoundedPool;

/**
 * Replaces the Kafka client's interface of this name. The client allocates whatever length a server announces, from {@link #NONE},
 * and has no setting that limits it: a TLS alert reads as 352 MB. Here a response over the limit closes the connection.
 */
public interface MemoryPool {
    /** The pool of every client connection. */
    MemoryPool NONE = new BoundedPool(Site.maxFrameBytes());

    /** A buffer of exactly this size, or null if there is none at the moment. */
    ByteBuffer tryAllocate(int bytes);

    /** Returns a buffer. */
    void release(ByteBuffer buffer);

    /** The capacity in bytes. */
    long size();

    /** The free bytes. */
    long availableMemory();

    /** Whether no buffer can be allocated at the moment. */
    boolean isOutOfMemory();
}
