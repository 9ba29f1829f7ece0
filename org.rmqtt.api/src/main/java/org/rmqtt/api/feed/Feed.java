package org.rmqtt.api.feed;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;

/**
 * A persistent subscriber that lives in the broker. Its queue is kept as that of any persistent session: a publisher's
 * PUBACK means that the queue has the message for sure. Of the nodes of a cluster that have opened a feed of one name,
 * one reads it, and another goes on when that one does not. Thread-safe; nothing blocks.
 */
@ProviderType
public interface Feed extends AutoCloseable {
    /** The topic of every message that was {@linkplain Publisher#append appended}. It is no valid topic name, so no client can forge one. */
    String APPENDED = "$feed/#";

    /** Some messages in their order. What is not acknowledged comes again to whoever reads the feed next. */
    @ProviderType
    interface Batch {
        /** At least one, as they were published. */
        List<Message> messages();

        /** Moves the cursor behind the first so many messages, which leave the queue. */
        void acknowledge(int count);

        /** Moves the cursor behind all of them. */
        default void acknowledge() {
            acknowledge(messages().size());
        }

        /** Acknowledges the message at an index, while earlier ones stay in the queue. */
        void acknowledgeOne(int index);

        /** Adds the message at an index to the drop record of the queue. The reader must still acknowledge it. */
        default void recordDrop(int index, DropReason reason) {}

        /**
         * Whether the message at an index was queued for an earlier owner of the feed's name, which was removed from the configuration. The reader
         * should not pass it on unless an operator asks for that.
         */
        default boolean isInherited(int index) {
            return false;
        }

        /** Whether these messages are not this reader's business any more: they come again, or have been dropped. */
        boolean isWithdrawn();
    }

    /**
     * The queue, with what its reader has not acknowledged.
     *
     * @param messages how many there are
     * @param bytes of their topics and payloads
     * @param oldestMillis when the first one was published; 0 if there is none
     * @param dropped how many have not fitted in, were too old or were cleared away since this node has the queue
     */
    record Queue(long messages, long bytes, long oldestMillis, long dropped) {
        /** What a node has that does not read the feed. */
        public static final Queue NONE = new Queue(0, 0, 0, 0);
    }

    /** Completes when the filters are subscribed to, by whatever node. */
    CompletionStage<Void> ready();

    /** Whether this node reads the feed now. */
    boolean isHere();

    /** The state that is stored with the queue; empty unless this node reads the feed. */
    default Optional<FeedState> state() {
        return Optional.empty();
    }

    /** While it is paused the queue grows, and no batch comes. */
    void setPaused(boolean paused);

    /** The queue as it was a quarter of a second ago at most. */
    Queue queue();

    /** The message that was queued last, while it waits behind the window. As old as {@link #queue}; empty after a restart or failover. */
    Optional<Message> newest();

    /** Adds the retained messages of some of its filters to the queue, if this node reads it. */
    void addRetained(Set<String> filters);

    /** Drops what the queue has, if this node reads it; completes with how many messages that are. */
    CompletionStage<Long> clear();

    /** This node reads no more. The queue stays and grows. With a maximum age, it expires when nobody has read it for that time, or a day. */
    @Override
    void close();
}
