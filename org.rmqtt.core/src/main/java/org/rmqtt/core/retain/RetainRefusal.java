package org.rmqtt.core.retain;

import org.rmqtt.core.metrics.Counter;

/** Why a message is not retained. */
public enum RetainRefusal {
    /** Its payload exceeds the configured size. */
    PAYLOAD_SIZE("the payload exceeds max_payload_size", Counter.RETAINED_REFUSED_LIMIT, false),
    /** The node has the configured number of retained messages. */
    COUNT("max_retained_messages is reached", Counter.RETAINED_REFUSED_LIMIT, false),
    /** Its tenant has the configured number of retained messages. */
    TENANT_COUNT("the tenant's max_retained_messages is reached", Counter.RETAINED_REFUSED_TENANT, false),
    /** Its tenant has used up its byte quota. */
    TENANT_BYTES("the tenant's max_retained_bytes is reached", Counter.RETAINED_REFUSED_TENANT, true),
    /** The memory budget has no room for it. */
    MEMORY("the memory limit is reached", Counter.RETAINED_REFUSED_MEMORY, true),
    /** The journal is full or has failed. */
    STORAGE("the session storage is full", Counter.RETAINED_REFUSED_STORAGE, true);

    private final String text;
    private final Counter counter;
    private final boolean rejectsPublish;

    RetainRefusal(String text, Counter counter, boolean rejectsPublish) {
        this.text = text;
        this.counter = counter;
        this.rejectsPublish = rejectsPublish;
    }

    /** The reason, for logs, alarms and Reason Strings. */
    public String text() {
        return text;
    }

    Counter counter() {
        return counter;
    }

    /**
     * Whether a publisher that can be told gets Quota exceeded, so that it can retry when there is space. The other limits are
     * documented to deliver a message without retaining it.
     */
    public boolean rejectsPublish() {
        return rejectsPublish;
    }
}
