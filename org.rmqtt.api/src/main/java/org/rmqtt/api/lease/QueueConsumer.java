package org.rmqtt.api.lease;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.Message;

/**
 * One connection of a member of a shared group. What is sent here belongs to the queue: the client's session neither stores nor retransmits
 * it. Two objects for the same connection and subscription are equal. Thread-safe; nothing blocks.
 */
@ProviderType
public interface QueueConsumer {
    /** How a delivery ends. */
    enum Outcome {
        /** The client sent a positive PUBACK, or the message was sent with QoS 0. */
        ACKNOWLEDGED,
        /** The client sent a PUBACK of 0x80 or above. */
        REJECTED,
        /** The connection ended before the PUBACK. */
        DISCONNECTED,
        /** The message is too large for the client, or the client may not receive it. */
        UNDELIVERABLE,
        /** Its Message Expiry Interval has passed. */
        EXPIRED,
        /** It was not sent, since the client has gone or the delivery was withdrawn. */
        UNSENT
    }

    /** One message for the client. The methods are called on the client's loop, and must be quick. */
    @ConsumerType
    interface Delivery {
        /** It is sent with QoS 1, unless it or the subscription has QoS 0. */
        Message message();

        /** The message is about to be sent; false withdraws it. */
        boolean begin();

        /** Called once. */
        void end(Outcome outcome);
    }

    /** How many messages the connection may have in flight. Further ones wait in memory, so send no more. */
    int window();

    /** Sends messages in order. */
    void send(List<? extends Delivery> deliveries);

    /** Whether a message that was sent by this subscription within some time, by anybody, is still in flight. */
    CompletionStage<Boolean> hasInFlight(Duration sentWithin);

    /** Closes the connection; the session stays. */
    void disconnect(String reason);
}
