package org.rmqtt.core.plugin;

import java.util.Locale;
import org.rmqtt.api.event.BrokerListener;

/** The types of {@link org.rmqtt.api.event.BrokerEvent}; each has a bit, so that a set of them is a number. */
public enum EventType {
    CONNECT_RECEIVED,
    CLIENT_CONNECTED,
    CONNECT_REFUSED,
    CLIENT_DISCONNECTED,
    SESSION_CREATED,
    SESSION_TERMINATED,
    SUBSCRIBE_RECEIVED,
    UNSUBSCRIBE_RECEIVED,
    SESSION_SUBSCRIBED,
    SESSION_UNSUBSCRIBED,
    ACCESS_DENIED,
    MESSAGE_PUBLISHED,
    MESSAGE_DELIVERED,
    MESSAGE_ACKED,
    MESSAGE_QUEUED,
    MESSAGE_DROPPED,
    CLIENT_KEEP_ALIVE,
    MESSAGE_EXPIRED,
    OFFLINE_INFLIGHT_MESSAGE;

    long bit() {
        return 1L << ordinal();
    }

    private boolean isOfMessage() {
        return this == ACCESS_DENIED || name().startsWith("MESSAGE_");
    }

    /** Listeners that were compiled before these types existed must not receive them. */
    private boolean isOptIn() {
        return compareTo(CLIENT_KEEP_ALIVE) >= 0;
    }

    /** The simple name of the event's class. */
    String simpleName() {
        StringBuilder name = new StringBuilder();
        for (String word : name().split("_")) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    /** All types. */
    static long all() {
        return (1L << values().length) - 1;
    }

    /** All types but those that may come with every message. */
    static long exceptMessages() {
        long bits = 0;
        for (EventType type : values()) {
            bits |= type.isOfMessage() || type.isOptIn() ? 0 : type.bit();
        }
        return bits;
    }

    /**
     * The types with these simple names.
     *
     * @throws IllegalArgumentException if there is no such type
     */
    static long parse(String[] simpleNames) {
        long bits = 0;
        for (String wanted : simpleNames) {
            long bit = 0;
            for (EventType type : values()) {
                boolean meant = wanted.equals(BrokerListener.ALL) && !type.isOptIn()
                        || type.simpleName().equals(wanted);
                bit |= meant ? type.bit() : 0;
            }
            if (bit == 0) {
                throw new IllegalArgumentException("unknown event type " + wanted);
            }
            bits |= bit;
        }
        return bits;
    }
}
