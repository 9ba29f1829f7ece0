package org.rmqtt.api.link;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rmqtt.api.mqtt.Topics;

/** Valid topic filters, indexed by the levels before their first wildcard. Immutable. */
public final class FilterSet {

    /** No filters. */
    public static final FilterSet EMPTY = new FilterSet(Set.of());

    private final Set<String> filters;
    private final Map<String, List<String>> wildcardsByPrefix = new HashMap<>();

    /** Copies the filters. */
    public FilterSet(Collection<String> filters) {
        // Set.copyOf probes linearly, which takes quadratic time for numbered filters
        this.filters = Collections.unmodifiableSet(new HashSet<>(filters));
        for (String filter : this.filters) {
            int plus = filter.indexOf('+');
            int wildcard = plus >= 0 ? plus : filter.indexOf('#');
            if (wildcard >= 0) {
                wildcardsByPrefix
                        .computeIfAbsent(filter.substring(0, wildcard), prefix -> new ArrayList<>(1))
                        .add(filter);
            }
        }
    }

    /** The filters, in no order. */
    public Set<String> filters() {
        return filters;
    }

    /** Whether one of the filters matches a topic name, or every topic name that another filter matches. */
    public boolean covers(String topicOrFilter) {
        if (filters.contains(topicOrFilter)) {
            return true;
        }
        // a/# also matches a
        String levels = topicOrFilter + "/";
        int end = 0;
        do {
            for (String filter : wildcardsByPrefix.getOrDefault(levels.substring(0, end), List.of())) {
                if (Topics.covers(filter, topicOrFilter)) {
                    return true;
                }
            }
            end = levels.indexOf('/', end) + 1;
        } while (end > 0);
        return false;
    }
}
