package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.delivery.AwaitedMessages.Awaited;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Unacknowledged messages by receiver and by topic level, so that a failover or a drain does not compare each of them with each session.
 * A filter is compared only with the topics that have its rarest literal level. It lives for one batch of moves.
 */
final class UnacknowledgedIndex<T> {
    /** Bounds the memory for one topic. */
    private static final int INDEXED_LEVELS = 16;

    /** Sessions often have the same filters. */
    private static final int CACHED_FILTERS = 1024;

    private record Level(int depth, String name) {}

    private final List<T> items = new ArrayList<>();
    private final Map<Level, List<String>> topicsByLevel = new HashMap<>();
    private final Map<String, List<String>> topicsByFilter = new HashMap<>();

    // the values are positions in the list of items
    private final Map<String, List<Integer>> byClient = new HashMap<>();
    private final Map<String, List<Integer>> byTopic = new HashMap<>();

    private long comparisons;

    /** Indexes the items of a lane. */
    static UnacknowledgedIndex<Outgoing> of(List<Outgoing> items) {
        UnacknowledgedIndex<Outgoing> index = new UnacknowledgedIndex<>();
        for (Outgoing item : items) {
            index.items.add(item);
            if (item.pick() != null) {
                index.addReceiver(item.pick().getClientId());
            } else if (item.only() != null) {
                index.addReceiver(item.only());
            } else if (item.message() != null) {
                index.addTopic(item.message().topic());
            }
        }
        return index;
    }

    /** Adds a message that waits for sessions of this node. */
    static void append(UnacknowledgedIndex<Awaited> index, Awaited item) {
        index.items.add(item);
        if (item.only() != null) {
            index.addReceiver(item.only().getFollow().getClientId());
        } else {
            index.addTopic(item.message().topic());
        }
        item.picks().forEach(pick -> index.addReceiver(pick.clientId()));
    }

    /** For the last item, like {@link #addTopic}. */
    private void addReceiver(String clientId) {
        put(byClient, clientId, items.size() - 1);
    }

    private void addTopic(String topic) {
        if (!byTopic.containsKey(topic)) {
            levels(topic).forEach(level -> put(topicsByLevel, level, topic));
            topicsByFilter.clear();
        }
        put(byTopic, topic, items.size() - 1);
        if (DirectTopics.is(topic)) {
            addReceiver(DirectTopics.client(topic));
        }
    }

    private static <K, V> void put(Map<K, List<V>> index, K key, V value) {
        index.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(value);
    }

    private static List<Level> levels(String path) {
        String[] names = path.split("/", INDEXED_LEVELS + 1);
        List<Level> literals = new ArrayList<>(names.length);
        for (int depth = 0; depth < Math.min(names.length, INDEXED_LEVELS); depth++) {
            if (!names[depth].equals("+") && !names[depth].equals("#")) {
                literals.add(new Level(depth, names[depth]));
            }
        }
        return literals;
    }

    /** In their order: the items that name a client, and those whose topic matches one of its filters. */
    List<T> candidates(String clientId, List<String> filters) {
        if (items.isEmpty()) {
            return List.of();
        }
        NavigableSet<Integer> found = new TreeSet<>(byClient.getOrDefault(clientId, List.of()));
        for (int i = 0; i < filters.size() && found.size() < items.size(); i++) {
            topics(filters.get(i)).forEach(topic -> found.addAll(byTopic.getOrDefault(topic, List.of())));
        }
        return found.isEmpty() ? List.of() : found.stream().map(items::get).toList();
    }

    private List<String> topics(String filter) {
        if (filter.indexOf('+') < 0 && filter.indexOf('#') < 0) {
            return List.of(filter);
        }
        if (topicsByFilter.size() >= CACHED_FILTERS) {
            topicsByFilter.clear();
        }
        return topicsByFilter.computeIfAbsent(filter, this::match);
    }

    private List<String> match(String filter) {
        Collection<String> fewest = byTopic.keySet();
        for (Level level : levels(filter)) {
            List<String> topics = topicsByLevel.getOrDefault(level, List.of());
            fewest = topics.size() < fewest.size() ? topics : fewest;
        }
        comparisons += fewest.size();
        return fewest.stream().filter(topic -> Topics.matches(filter, topic)).toList();
    }

    /** How often a filter has been compared with a topic. */
    long comparisons() {
        return comparisons;
    }
}
