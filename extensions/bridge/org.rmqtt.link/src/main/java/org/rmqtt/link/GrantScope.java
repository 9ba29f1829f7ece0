package org.rmqtt.link;

import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Topics;

/** The {@code in} or {@code out} of a grant, in the site's topics. It never has the link's own topics. Immutable. */
final class GrantScope {

    static final GrantScope EMPTY = new GrantScope(List.of());

    /** Up to so many filters are tried one by one, which allocates nothing. */
    private static final int MAX_LINEAR = 16;

    private final FilterSet filters;
    private final String @Nullable [] few;

    GrantScope(List<String> filters) {
        this.filters = new FilterSet(filters);
        this.few = filters.size() <= MAX_LINEAR ? filters.toArray(String[]::new) : null;
    }

    /** Whether a topic name consists of a prefix and a topic of this scope. */
    boolean matches(String prefix, String topic) {
        int start = prefix.length();
        if (topic.length() == start || !topic.startsWith(prefix)) {
            return false;
        }
        if (few == null || topic.charAt(start) == '$') {
            return !topic.startsWith(LinkIds.PREFIX, start) && filters.covers(topic.substring(start));
        }
        for (String filter : few) {
            if (Topics.matches(filter, 0, topic, start)) {
                return true;
            }
        }
        return false;
    }

    /** Whether one of its filters matches every topic that another one matches. */
    boolean covers(String filter) {
        return filters.covers(filter);
    }

    boolean overlaps(String filter) {
        return covers(filter)
                || filters.filters().stream()
                        .anyMatch(each -> Topics.common(each, filter).isPresent());
    }
}
