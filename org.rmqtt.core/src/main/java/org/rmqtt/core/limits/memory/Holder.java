package org.rmqtt.core.limits.memory;

import java.util.Locale;

/** Who holds messages in the heap. */
public enum Holder {
    /** What waits for clients, and what they have not acknowledged. */
    SESSIONS("queues"),
    /** Retained messages. */
    RETAINED("retained messages"),
    /** Messages whose time has not come. */
    DELAYED("delayed messages"),
    /** Wills of connected clients, and those that are owed. */
    WILLS("wills"),
    /** Messages on their way from one loop to another. */
    HANDOVER("messages between loops"),
    /** Messages that other nodes have not acknowledged. */
    LANES("messages for other nodes"),
    /** Events that listeners have not taken. */
    EVENTS("events");

    private final String text;

    Holder(String text) {
        this.text = text;
    }

    /** Its part of the name of a figure. */
    public String figure() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What it holds, for people. */
    String text() {
        return text;
    }
}
