package org.rmqtt.core.retain;

import org.rmqtt.api.mqtt.Message;

/** A topic's place among the retained messages. Holding it saves a lookup, and does not pin a replaced payload. Thread-safe. */
public final class RetainedSlot {
    private final String topic;

    /** Null once the topic has been removed; a later message gets a new slot. */
    volatile Message message;

    RetainedSlot(Message message) {
        this.topic = message.topic();
        this.message = message;
    }

    /** The topic name. */
    public String topic() {
        return topic;
    }
}
