package org.rmqtt.api.event;

import java.util.Locale;

/** Why a message was not delivered to a client. */
public enum DropReason {
    /** The client's queue was full. */
    QUEUE_FULL,
    /** Its lifetime was over. */
    EXPIRED,
    /** It is larger than the client takes [MQTT5-3.1.2-24]. */
    TOO_LARGE,
    /** The session ended with it in the queue. */
    SESSION_ENDED,
    /** A plug-in or an authoriser refused it. */
    REFUSED,
    /** Its record is damaged or missing. No event has this reason, because the message cannot be read. */
    STORAGE_FAILURE;

    /** In words, such as {@code queue full}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
