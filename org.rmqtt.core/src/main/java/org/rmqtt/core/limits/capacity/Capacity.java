package org.rmqtt.core.limits.capacity;

/** Whether a queue, or the session storage of a node, accepts more messages. Each value is worse than the one before. */
public enum Capacity {
    /** It has room. */
    AVAILABLE,
    /** It is chosen only if there is no alternative: a queue that would drop a message, or a storage that is in its last tenth or was full a moment ago. */
    SATURATED,
    /** All nodes reject its publishers. It still stores the messages in flight, and can be drained. */
    FULL,
    /** A storage that cannot write at all. */
    FAILED;

    /** Whether publishers are rejected. */
    public boolean rejects() {
        return compareTo(FULL) >= 0;
    }
}
