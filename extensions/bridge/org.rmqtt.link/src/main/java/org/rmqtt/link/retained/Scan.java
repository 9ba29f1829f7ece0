package org.rmqtt.link.retained;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;

/**
 * The messages and deletions that one side compares: each of them once, however the filters overlap, and without a set of the visited.
 *
 * @param link the link over which they have come; empty for originals
 * @param twoWay the topics whose deletions count
 * @param allowed the topics that the other side may learn of
 */
record Scan(
        RetainedState state, Side side, String link, FilterSet filters, FilterSet twoWay, Predicate<String> allowed) {

    /** Gives a visitor each entry with the topic that the wire has for it. Blocks. */
    void forEach(BiConsumer<String, Entry> visitor) {
        Consumer<Entry> mapped = entry -> {
            String wireTopic = side.toWire().apply(entry.topic());
            if (wireTopic != null) {
                visitor.accept(wireTopic, entry);
            }
        };
        for (String filter : disjoint(filters.filters())) {
            state.listHashed(filter, this::includes, mapped);
            if (!twoWay.filters().isEmpty()) {
                state.listDeletions(filter, entry -> {
                    if (includes(entry)) {
                        mapped.accept(entry);
                    }
                });
            }
        }
    }

    Digests digests() {
        Digests digests = new Digests();
        forEach((wireTopic, entry) -> digests.add(wireTopic, Digests.hashOf(entry)));
        return digests;
    }

    boolean includes(Entry entry) {
        return entry.link().equals(link)
                && (!entry.isDeletion() || twoWay.covers(entry.topic()))
                && covers(entry.topic());
    }

    boolean covers(String topic) {
        return filters.covers(topic) && allowed.test(topic);
    }

    /** Filters of which no two match the same topic, and that together match at least the topics of the given ones. */
    static List<String> disjoint(Set<String> filters) {
        Set<String> roots = filters.stream()
                .filter(filter -> wildcardOf(filter) >= 0)
                .map(filter -> filter.substring(0, wildcardOf(filter)))
                .collect(Collectors.toSet());
        List<String> result = new ArrayList<>();
        Map<String, String> byRoot = new HashMap<>();
        for (String filter : filters) {
            // a/# also matches a, and # no topic that begins with $
            String levels = filter + "/";
            int end = filter.startsWith("$") ? levels.indexOf('/') + 1 : 0;
            boolean hasRoot = roots.contains(levels.substring(0, end));
            while (!hasRoot && end < levels.length()) {
                end = levels.indexOf('/', end) + 1;
                hasRoot = roots.contains(levels.substring(0, end));
            }
            if (hasRoot) {
                String root = levels.substring(0, end);
                byRoot.merge(root, filter, (first, second) -> root + "#");
            } else {
                result.add(filter);
            }
        }
        result.addAll(byRoot.values());
        return result;
    }

    private static int wildcardOf(String filter) {
        int plus = filter.indexOf('+');
        return plus >= 0 ? plus : filter.indexOf('#');
    }
}
