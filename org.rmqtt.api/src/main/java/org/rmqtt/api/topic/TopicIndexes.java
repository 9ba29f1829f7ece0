package org.rmqtt.api.topic;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The service that creates indexes. The service and its indexes keep working after its bundle has stopped, so a consumer can use them until
 * another service is registered. The consumer then copies its entries to new indexes, which releases the classes of the old bundle.
 */
@ProviderType
public interface TopicIndexes {
    /**
     * Creates an empty index of topic filters.
     *
     * @param <V> the type of its values
     */
    <V> FilterIndex<V> newFilterIndex();

    /**
     * Creates an empty index of topic names.
     *
     * @param <V> the type of its values
     */
    <V> TopicIndex<V> newTopicIndex();
}
