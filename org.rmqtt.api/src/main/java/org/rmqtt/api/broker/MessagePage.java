package org.rmqtt.api.broker;

import java.util.List;
import java.util.Optional;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;

/**
 * Some of the messages of a session, as {@link BrokerRuntime#browse} returns them: those in flight, and then the queued ones in the order of delivery.
 *
 * @param items at most {@link #MAX_ITEMS}; a page also ends with the message that takes it beyond {@link #MAX_BYTES}
 * @param next the cursor for the next page; empty if no message follows. A short or empty page does not mean that
 */
public record MessagePage(List<Item> items, Optional<String> next) {

    /** The largest page. */
    public static final int MAX_ITEMS = 1000;

    /** Of topics, payloads and properties. */
    public static final int MAX_BYTES = 2 << 20;

    /** How far the delivery of a message has come. */
    public enum State {
        /** The client has published it with QoS 2, and has not released its packet identifier. */
        AWAITING_PUBREL,
        /** The client has received it with QoS 2, and has not completed the exchange. */
        AWAITING_PUBCOMP,
        /** It has been sent, and awaits PUBACK or PUBREC. */
        IN_FLIGHT,
        /** A work queue has handed it to its dispatcher. */
        LEASED,
        /** It has not been sent. */
        QUEUED
    }

    /**
     * One message.
     *
     * @param packetId 0 if it is queued or leased
     * @param qos of the delivery
     * @param retain the flag of the delivery
     * @param message as it was routed, before topic rewriting and delivery interceptors; empty while PUBREL or PUBCOMP is awaited
     * @param expiresMillis when it expires unless it has been sent, by its own interval or the listener's; 0 for never
     */
    public record Item(
            State state, int packetId, QoS qos, boolean retain, Optional<Message> message, long expiresMillis) {}

    /** The list is copied. */
    public MessagePage {
        items = List.copyOf(items);
    }
}
