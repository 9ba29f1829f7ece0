package org.rmqtt.core.retain;

import org.rmqtt.core.metrics.Counter;

/** Why a message is not retained. */
public enum RetainRefusal {
    /** Its payload exceeds the configured size. */
    PAYLOAD_SIZE("the payload exceeds max_payload_size", Counter.RETAINED_REFUSED_LIMIT),
    /** The node has the configured number of retained messages. */
    COUNT("max_retained_messages is reached", Counter.RETAINED_REFUSED_LIMIT),
    /** Its tenant has the configured number of retained messages. */
    TENANT_COUNT("the tenant's max_retained_messages is reached", Counter.RETAINED_REFUSED_TENANT),
    /** Its tenant has used up its byte quota. */
    TENANT_BYTES("the tenant's max_retained_bytes is reached", Counter.RETAINED_REFUSED_TENANT),
    /** The memory budget has no room for it. */
    MEMORY("the memory limit is reached", Counter.RETAINED_REFUSED_MEMORY),
    /** The journal is full or has failed. */
    STORAGE("the session storage is full", Counter.RETAINED_REFUSED_STORAGE),
    /** {@code rmqtt-retainer} is stopped. */
    DISABLED("retained messages are disabled", Counter.RETAINED_REFUSED_LIMIT);

    private final String text;
    private final Counter counter;

    RetainRefusal(String text, Counter counter) {
        this.text = text;
        this.counter = counter;
    }

    /** The reason, for logs, alarms and Reason Strings. */
    public String text() {
        return text;
    }

    Counter counter() {
        return counter;
    }

    /** Whether the publisher is refused. The retainer's two limits deliver the message without retaining it, as in RMQTT. */
    public boolean rejectsPublish() {
        return this != PAYLOAD_SIZE && this != COUNT;
    }

    /** Whether space is lacking, which may become free by itself. All other reasons are settings. */
    public boolean isLackOfSpace() {
        return this == MEMORY || this == STORAGE;
    }
}
