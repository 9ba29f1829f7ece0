package org.rmqtt.core.limits.capacity;

/** Why a message is rejected before it is routed. */
public enum Rejection {
    /** A receiver's queue is at its limit. */
    QUEUE_FULL("a queue for this topic is full"),
    /** A node that would have to persist it has no space. */
    STORAGE_FULL("the session storage is full on a node that must persist this message"),
    /** Its publisher is a large owner of a journal that is in its last tenth. */
    LARGE_OWNER("the session storage is nearly full, and this publisher has more than a tenth of it");

    private final String text;

    Rejection(String text) {
        this.text = text;
    }

    /** The Reason String for the publisher. */
    public String text() {
        return text;
    }
}
