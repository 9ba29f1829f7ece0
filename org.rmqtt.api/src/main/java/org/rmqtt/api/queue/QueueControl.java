package org.rmqtt.api.queue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;

/**
 * What operators see of the work queues on this node; {@code rmqtt-queue} registers it as a service. One node of a cluster dispatches a queue,
 * and one has its dead letters. The others report zeros for them, and do nothing when asked. Thread-safe; nothing blocks.
 */
@ConsumerType
public interface QueueControl {
    /** The name of the plug-in. */
    String PLUGIN = "rmqtt-queue";

    /**
     * One queue on this node. The metrics of all nodes add up.
     *
     * @param topicFilter empty for a queue that is not configured
     * @param isConfigured false for a queue that is stored but no longer in the configuration; it collects no messages, and has no metrics
     * @param isHere whether this node dispatches it
     * @param isFull whether it rejects publishers now; only the dispatching node reports that
     * @param oldestMillis when the oldest message was published; 0 if this node has none
     * @param counters {@code delivered}, {@code acknowledged}, {@code redelivered}, {@code timeouts}, {@code dead_lettered}, {@code dropped} and
     *     {@code dead_letters_dropped}
     * @param gauges {@code messages} (including those in flight), {@code bytes}, {@code in_flight}, {@code consumers} and {@code dead_letters}
     */
    record View(
            String name,
            String topicFilter,
            boolean isConfigured,
            boolean isHere,
            boolean isFull,
            long oldestMillis,
            Map<String, Long> counters,
            Map<String, Long> gauges) {}

    /** All queues, by name. */
    List<View> queues();

    /** The oldest dead letters of a queue, at most 1,000. */
    CompletionStage<List<DeadLetter>> deadLetters(String queue, int limit);

    /**
     * Starts to append dead letters to their queue again.
     *
     * @param id one of {@link #deadLetters}, or empty for all
     * @return completes with how many are retried
     */
    CompletionStage<Long> retryDeadLetters(String queue, String id);

    /**
     * Deletes dead letters.
     *
     * @param id one of {@link #deadLetters}, or empty for all
     * @return completes with how many were deleted
     */
    CompletionStage<Long> purgeDeadLetters(String queue, String id);

    /** Starts to move the message with the most failures to the dead letters; completes with false if no message has failed. */
    default CompletionStage<Boolean> skip(String queue) {
        return CompletableFuture.completedFuture(false);
    }

    /** Deletes the messages of a queue; completes with how many there were. */
    CompletionStage<Long> purge(String queue);

    /**
     * Deletes a queue that is not configured, with its messages and dead letters, in the whole cluster.
     *
     * @return completes with whether there was one; fails with an {@link IllegalStateException} if it is configured
     */
    CompletionStage<Boolean> delete(String queue);
}
