package org.rmqtt.message.storage;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.mqtt.TopicFilter;

/** The non-shared filters of this node's sessions. Thread-safe as long as each session is used only on its loop. */
final class SessionFilters {
    private final Map<Object, FilterMap<Active>> sessions = new ConcurrentHashMap<>();
    private final AtomicLong sequence = new AtomicLong();

    private record Active(String filter, long order) {}

    void add(Object session, TopicFilter filter) {
        if (!filter.isShared()) {
            FilterMap<Active> filters = sessions.computeIfAbsent(session, any -> new FilterMap<>());
            if (filters.get(filter.filter()) == null) {
                filters.put(filter.filter(), new Active(filter.filter(), sequence.incrementAndGet()));
            }
        }
    }

    void remove(Object session, TopicFilter filter) {
        FilterMap<Active> filters = sessions.get(session);
        if (filters != null && !filter.isShared()) {
            filters.remove(filter.filter());
        }
    }

    void end(Object session) {
        sessions.remove(session);
    }

    /**
     * The filter to which a received message is credited; the topic itself if none is known. It is the oldest one that matches, because a newer
     * one may still be waiting for its stored messages.
     */
    String filterOf(Object session, String topic) {
        FilterMap<Active> filters = sessions.get(session);
        return filters == null
                ? topic
                : filters.matching(topic).stream()
                        .min(Comparator.comparingLong(Active::order))
                        .map(Active::filter)
                        .orElse(topic);
    }
}
