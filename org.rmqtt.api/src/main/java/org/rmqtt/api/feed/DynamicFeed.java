package org.rmqtt.api.feed;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A feed whose filters its reader sets. They are persisted with the queue, and stay as they are through restarts and failovers until they
 * are set again.
 */
@ProviderType
public interface DynamicFeed extends Feed {

    /**
     * Replaces the filters soon, if this node reads the feed. A message that matches both the old and the new filters is queued exactly
     * once. A new filter also queues its retained messages, unless an old filter covers it.
     *
     * @throws IllegalArgumentException if one is not a plain topic filter
     */
    void setFilters(Set<String> filters);

    /**
     * Completes when the filters that were set last, or later ones, are in effect as SUBACK means it. It also completes if they are refused,
     * or if another node reads the feed.
     */
    CompletionStage<Void> filtersApplied();
}
