package org.rmqtt.api.feed;

import java.time.Duration;
import java.util.Set;
import org.rmqtt.api.mqtt.Topics;

/**
 * What a {@link Feed} takes and how much it keeps. A full queue drops a new message of QoS 0.
 *
 * @param name names the queue on all nodes and over restarts; begin it with the name of the plug-in
 * @param filters what it takes, each message once; a feed without any only chooses a node
 * @param retained those of the filters whose retained messages come, too, whenever a node begins to read
 * @param window how many messages the reader may have unacknowledged, 1 to 32,768; and 8 MB at most
 * @param maxMessages how many may wait behind those
 * @param maxBytes the same in bytes of topics and payloads
 * @param maxAge older messages are dropped
 * @param onEveryNode each node has a queue of its own, for what is published on it
 * @param whenFull what happens to a further message of QoS 1 or 2
 */
public record FeedSettings(
        String name,
        Set<String> filters,
        Set<String> retained,
        int window,
        int maxMessages,
        long maxBytes,
        Duration maxAge,
        boolean onEveryNode,
        WhenFull whenFull) {
    /** The maximum age of messages that do not expire. */
    public static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

    /**
     * The sets are copied.
     *
     * @throws IllegalArgumentException if a value cannot be
     */
    public FeedSettings {
        filters = Set.copyOf(filters);
        retained = Set.copyOf(retained);
        for (String filter : filters) {
            if (!Topics.isValidFilter(filter) || filter.startsWith("$share/")) {
                throw new IllegalArgumentException("'" + filter + "' is not a plain topic filter");
            }
        }
        if (name.isEmpty()
                || window < 1
                || window > 32_768
                || maxMessages < 1
                || maxBytes < 1
                || maxAge.toMillis() < 1) {
            throw new IllegalArgumentException("a feed requires a name, a window from 1 to 32768, and limits above 0");
        }
    }

    /** A feed that drops its oldest message when it is full. */
    public FeedSettings(
            String name,
            Set<String> filters,
            Set<String> retained,
            int window,
            int maxMessages,
            long maxBytes,
            Duration maxAge,
            boolean onEveryNode) {
        this(name, filters, retained, window, maxMessages, maxBytes, maxAge, onEveryNode, WhenFull.DROP_OLDEST);
    }

    /** A window of 1,024, and no limit of count, size or age. */
    public static FeedSettings of(String name, String... filters) {
        return new FeedSettings(
                name, Set.of(filters), Set.of(), 1024, Integer.MAX_VALUE, Long.MAX_VALUE, FOREVER, false);
    }
}
