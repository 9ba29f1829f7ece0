package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.routing.Share;

/** What tells the messages of a session apart that it gets once, whoever brings them. */
public final class MessageNumbers {
    /** The QoS 2 messages of a connection have numbers that are equal but for so many bits, and grow. */
    public static final int ROW_BITS = 24;

    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private MessageNumbers() {}

    /** The first number of a row that no other message is in; the same whoever asks. */
    public static long inOwnRow(long number) {
        return number * SPREAD >>> ROW_BITS << ROW_BITS | 1;
    }

    /** The number of a message that comes by a shared subscription, or by others: who has both gets it twice. */
    public static long of(Message message, Share share) {
        return of(message.number(), share == null ? "" : share.filter().text());
    }

    /** The same; the filter of a shared subscription as subscribed, or an empty string. */
    public static long of(long number, String share) {
        return share.isEmpty() || number == 0 ? number : number ^ share.hashCode() * SPREAD << ROW_BITS;
    }
}
