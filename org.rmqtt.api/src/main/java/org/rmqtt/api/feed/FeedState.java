package org.rmqtt.api.feed;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A small map that is persisted and replicated with the queue of a feed, so that its next reader can continue a protocol where this one
 * has stopped. Changes, and the acknowledgements of messages from the same queue, become durable in the order of the calls. It is deleted
 * with the queue. An instance works until this node stops reading that queue. Thread-safe; nothing blocks.
 */
@ProviderType
public interface FeedState {
    /** The most entries that it holds. One more makes this node stop reading the queue. */
    int MAX_ENTRIES = 262_144;

    /** All entries, with the changes until now. When it completes, {@link Feed#queue} is up to date. */
    CompletionStage<Map<Long, Long>> read();

    /** Adds or replaces an entry. */
    void put(long key, long value);

    /** Removes an entry if it exists. */
    void remove(long key);

    /**
     * Completes on a loop when the changes until now are durable, and so are the messages that the reader has got. Fails if this node has
     * stopped reading the queue.
     */
    CompletionStage<Void> commit();
}
