package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.rmqtt.core.topic.DirectTopics;

/** The unacknowledged messages of a lane by receiver and topic, so that a failover does not compare each of them with each session. */
final class UnacknowledgedIndex {
    private final List<Outgoing> items;

    // the values are positions in the list
    private final Map<String, List<Integer>> byClient = new HashMap<>();
    private final NavigableMap<String, List<Integer>> byTopic = new TreeMap<>();

    UnacknowledgedIndex(List<Outgoing> items) {
        this.items = items;
        for (int i = 0; i < items.size(); i++) {
            Outgoing item = items.get(i);
            if (item.pick() != null) {
                add(byClient, item.pick().getClientId(), i);
            } else if (item.only() != null) {
                add(byClient, item.only(), i);
            } else if (item.message() != null) {
                String topic = item.message().topic();
                add(byTopic, topic, i);
                if (DirectTopics.is(topic)) {
                    add(byClient, DirectTopics.client(topic), i);
                }
            }
        }
    }

    private static void add(Map<String, List<Integer>> index, String key, int position) {
        index.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(position);
    }

    /** In their order: all items that are for a client, and those whose topic begins like one of its wildcard filters. */
    List<Outgoing> candidates(String clientId, List<String> filters) {
        NavigableSet<Integer> found = new TreeSet<>(byClient.getOrDefault(clientId, List.of()));
        for (int i = 0; i < filters.size() && found.size() < items.size(); i++) {
            collect(filters.get(i), found);
        }
        return found.isEmpty() ? List.of() : found.stream().map(items::get).toList();
    }

    private void collect(String filter, NavigableSet<Integer> found) {
        int wildcard = filter.indexOf('+') >= 0 ? filter.indexOf('+') : filter.indexOf('#');
        if (wildcard < 0) {
            found.addAll(byTopic.getOrDefault(filter, List.of()));
        } else if (wildcard == 0) {
            byTopic.values().forEach(found::addAll);
        } else {
            // a/# matches a too, and 0 is the character after the slash
            String parent = filter.substring(0, wildcard - 1);
            found.addAll(byTopic.getOrDefault(parent, List.of()));
            byTopic.subMap(parent + '/', parent + '0').values().forEach(found::addAll);
        }
    }
}
