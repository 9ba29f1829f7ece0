package org.rmqtt.api.feed;

/**
 * The backlog that a node has of a feed whose owner was removed from the configuration. It collects no more messages.
 *
 * @param name as in {@link FeedSettings}
 * @param queue {@link Feed.Queue#NONE} while it is being recovered
 */
public record RemovedFeed(String name, Feed.Queue queue) {}
