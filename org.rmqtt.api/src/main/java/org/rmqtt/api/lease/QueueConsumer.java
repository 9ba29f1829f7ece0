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
        /** The message is too large for the client. */
        UNDELIVERABLE,
        /** Its Message Expiry Interval has passed. */
        EXPIRED,
        /** It was not sent, since the client has gone or the delivery was withdrawn. */
        UNSENT,
        /** A rule or an interceptor hides the message from the client. */
        FORBIDDEN
    }

    /** Where a delivery was when it timed out, which tells whether the message may be the cause. */
    enum Timeout {
        /** The client has acknowledged a later message, but not this one. */
        PASSED_OVER,
        /** The client is silent, and this message is the next one for it to acknowledge. */
        OLDEST,
        /** The message is behind an unacknowledged one, or has not reached the client. */
        WAITING
    }

    /** One message for the client. The methods are called on the client's loop, and must be quick. */
    @ConsumerType
    interface Delivery {
        /** It is sent with QoS 1, unless it or the subscription has QoS 0. */
        Message message();

        /** The message is about to be sent; false withdraws it. */
        boolean begin();

        /**
         * How long the delivery may be without progress; zero for no limit. The time restarts when the client acknowledges an earlier message,
         * and does not run while the message is being transmitted.
         */
        default Duration timeout() {
            return Duration.ZERO;
        }

        /**
         * Called at most once, before {@link #end}. The delivery goes on, unless {@link #begin} withdraws it. A connection is closed
         * when its whole window has been unanswered for twice the timeout.
         */
        default void timedOut(Timeout timeout) {}

        /** Called once. */
        void end(Outcome outcome);

        /** Called in place of {@link #end} if the client has sent DISCONNECT before the PUBACK. */
        default void returned() {
            end(Outcome.DISCONNECTED);
        }
    }

    /** How many messages the connection may have in flight. Further ones wait in memory, so send no more. */
    int window();

    /** Sends messages in order. */
    void send(List<? extends Delivery> deliveries);

    /** Whether a message that was sent by this subscription within some time, by anybody, is still in flight. */
    CompletionStage<Boolean> hasInFlight(Duration sentWithin);

    /**
     * Completes when the messages of this subscription that are in flight now have ended or timed out, whoever has sent them.
     *
     * @param timeout replaces their own timeout
     */
    CompletionStage<Void> whenSettled(Duration timeout);

    /** Closes the connection; the session stays. */
    void disconnect(String reason);
}
