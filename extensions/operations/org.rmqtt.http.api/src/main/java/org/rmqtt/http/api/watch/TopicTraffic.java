package org.rmqtt.http.api.watch;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.http.api.http.Json;

/** Counts the messages of a trace by topic, with the first clients of each. Thread-safe. */
final class TopicTraffic implements Traces.Sink {
    private static final int TOPICS = 500;
    private static final int CLIENTS = 5;

    private final Map<String, Counts> topics = new HashMap<>();
    private long missed;

    /** The fields are those of the JSON. */
    private static final class Counts {
        final String topic;
        final Set<String> publishers = new TreeSet<>();
        final Set<String> receivers = new TreeSet<>();
        long published;
        long bytes;
        long delivered;
        long dropped;

        Counts(String topic) {
            this.topic = topic;
        }

        Counts plus(Counts other) {
            published += other.published;
            bytes += other.bytes;
            delivered += other.delivered;
            dropped += other.dropped;
            other.publishers.forEach(each -> note(publishers, each));
            other.receivers.forEach(each -> note(receivers, each));
            return this;
        }
    }

    private static void note(Set<String> clients, String clientId) {
        if (clients.size() < CLIENTS) {
            clients.add(TraceEvents.cut(clientId));
        }
    }

    @Override
    public synchronized void add(BrokerEvent event) {
        if (!(event instanceof BrokerEvent.OfMessage)) {
            return;
        }
        Counts counts = topics.computeIfAbsent(
                TraceEvents.cut(event.topic()), topic -> topics.size() < TOPICS ? new Counts(topic) : null);
        if (counts == null) {
            missed++;
        } else if (event instanceof BrokerEvent.MessagePublished e) {
            counts.published++;
            counts.bytes += e.message().payload().length;
            note(counts.publishers, e.clientId());
        } else {
            counts.delivered += event instanceof BrokerEvent.MessageDelivered ? 1 : 0;
            counts.dropped += event instanceof BrokerEvent.MessageDropped ? 1 : 0;
            note(counts.receivers, event.clientId());
        }
    }

    @Override
    public synchronized JsonObject fetch() {
        return Json.of("events", List.of(), "topics", List.copyOf(topics.values()), "missed", missed);
    }

    /** The rows of several nodes as one for each topic, the busiest first. */
    static List<?> sum(Stream<JsonObject> rows) {
        return rows
                .map(row -> Json.GSON.fromJson(row, Counts.class))
                .collect(Collectors.toMap(counts -> counts.topic, counts -> counts, Counts::plus, TreeMap::new))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(counts -> -counts.published))
                .toList();
    }
}
