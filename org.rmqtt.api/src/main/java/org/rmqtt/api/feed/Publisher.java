package org.rmqtt.api.feed;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.Message;

/**
 * Publishes as a client does that may do everything: in order, through interceptors, and not faster than the broker takes
 * it. Thread-safe; nothing blocks.
 */
@ProviderType
public interface Publisher extends AutoCloseable {

    /**
     * Publishes a message after a delay of whole seconds, as {@code $delayed} does.
     *
     * @return completes on a loop when a client would get PUBACK, also if an interceptor refuses the message. Fails if the
     *     node takes no clients now, or if 32,768 messages or 256 MB wait. Then the publisher is closed and all later ones
     *     fail too, so that none overtakes
     * @throws IllegalArgumentException if the topic is none to publish to
     */
    CompletionStage<Void> publish(Message message, Duration delay);

    /** The same at once. */
    default CompletionStage<Void> publish(Message message) {
        return publish(message, Duration.ZERO);
    }

    /**
     * Publishes a QoS 2 message with the {@linkplain Message#number number} that it has. A persistent session that has accepted this number
     * before discards it, so the caller may repeat the message after a crash. Numbers must begin at a random value and rise by one.
     *
     * @param recorded this message and all later ones wait until it completes, which means that the caller has persisted the number. If it
     *     fails, the publisher is closed
     * @return as for {@link #publish}
     */
    CompletionStage<Void> publishOnce(Message message, Duration delay, CompletionStage<?> recorded);

    /**
     * Appends a message to the queue of one feed, on whichever node has it. It gets QoS 1, a new number and the topic {@link Feed#APPENDED}.
     * No subscriber and no interceptor sees it.
     *
     * @param feed one that is open on this node
     * @return as for {@link #publish}; it also fails if the queue does not exist yet
     */
    CompletionStage<Void> append(Feed feed, Message message);

    /** Whether so much waits, 4,096 messages or 8 MB, that the caller should wait for its last one. */
    boolean isBusy();

    /** What has not completed fails; it may have been published or not. */
    @Override
    void close();
}
