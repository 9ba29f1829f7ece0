package org.rmqtt.message.storage;

/**
 * How much is kept.
 *
 * @param bytes of messages, all together
 * @param messages how many
 * @param queue how many may wait for the thread of the store
 * @param lifetimeMillis that of a message without one of its own; 0 for ever
 * @param memoryBytes of the heap, for the index and the messages that are in memory
 */
record Bounds(long bytes, int messages, int queue, long lifetimeMillis, long memoryBytes) {
    /** All messages fit in memory. */
    Bounds(long bytes, int messages, int queue, long lifetimeMillis) {
        this(bytes, messages, queue, lifetimeMillis, bytes);
    }
}
