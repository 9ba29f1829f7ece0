package org.rmqtt.core.session;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.topic.Levels;
import org.rmqtt.state.Subscription;

/**
 * Stores the last known interest of a link's other side as the subscriptions of the link's queue. The queue subscribes to the part that
 * lies within the link's topics. Each filter that exceeds them is suspended: it is stored as a note, which matches no message, so that an edit
 * during an outage can be undone. The notes have more than two levels, which earlier releases ignore.
 */
public final class LinkInterest {
    private static final String NOTES = Subscription.NOTE + "link/";
    private static final String SUSPENDED = NOTES + "interest/";
    private static final String PREFIX = NOTES + "prefix/";

    /** The note of a queue that has messages of a removed grant. */
    public static final String REMOVED_GRANT = NOTES + "grant/removed";

    /** Escaping and UTF-8 each triple a character at most, and never the same one. */
    private static final int MAX_CHARS = (Topics.MAX_BYTES - SUSPENDED.length()) / 3;

    private LinkInterest() {}

    /** Whether a subscription stores a suspended filter. */
    public static boolean isSuspended(String text) {
        return text.startsWith(SUSPENDED);
    }

    /**
     * The subscriptions that store an interest, given the link's topics.
     *
     * @param stored filters and notes, each with its options
     */
    public static <T> Map<String, T> restrict(Map<String, T> stored, Collection<String> topics) {
        FilterSet allowed = new FilterSet(topics);
        Map<String, T> wanted = new LinkedHashMap<>();
        stored.forEach((text, options) -> {
            String filter = filterOf(text);
            if (filter.startsWith(Subscription.NOTE) || allowed.covers(filter)) {
                wanted.put(filter, options);
                return;
            }
            if (filter.length() <= MAX_CHARS) {
                wanted.put(SUSPENDED + Levels.escape(filter), options);
            }
            for (String topic : topics) {
                Topics.common(filter, topic).ifPresent(common -> wanted.putIfAbsent(common, options));
            }
        });
        return wanted;
    }

    /** The same for subscriptions that all have the same options. */
    public static Set<String> restrict(Collection<String> stored, Collection<String> topics) {
        Map<String, Boolean> filters = new LinkedHashMap<>();
        stored.forEach(filter -> filters.put(filter, true));
        return restrict(filters, topics).keySet();
    }

    private static String filterOf(String text) {
        return isSuspended(text) ? Levels.unescape(text.substring(SUSPENDED.length())) : text;
    }

    /**
     * Moves an interest from the prefix that its note names to another one.
     *
     * @param root what all topics of the session's tenant begin with; it has no note as a prefix
     * @param noteOptions the options of a new note
     */
    static <T> Map<String, T> move(Map<String, T> stored, String root, String prefix, T noteOptions) {
        Optional<String> note =
                stored.keySet().stream().filter(text -> text.startsWith(PREFIX)).findFirst();
        String old = note.map(text -> Levels.unescape(text.substring(PREFIX.length())))
                .orElse(root);
        if (old.equals(prefix)) {
            return stored;
        }
        Map<String, T> moved = new LinkedHashMap<>();
        stored.forEach((text, options) -> {
            String filter = filterOf(text);
            // a connection may have subscribed below the new prefix before the note was written
            boolean stays = filter.startsWith(Subscription.NOTE)
                    || !filter.startsWith(old)
                    || (prefix.length() > old.length() && filter.startsWith(prefix));
            String next = stays ? text : prefix + filter.substring(old.length());
            if (!text.startsWith(PREFIX) && TopicFilter.parse(next).isPresent()) {
                moved.put(next, options);
            }
        });
        if (!prefix.equals(root) && prefix.length() <= MAX_CHARS) {
            moved.put(PREFIX + Levels.escape(prefix), noteOptions);
        }
        return moved;
    }
}
