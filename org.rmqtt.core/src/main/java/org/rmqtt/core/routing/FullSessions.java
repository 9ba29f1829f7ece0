package org.rmqtt.core.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.core.capacity.FullMarker;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Subscription;

/**
 * The sessions of all nodes that have the {@link FullMarker}, and the topics for which they reject publishers. The applier writes;
 * any thread reads.
 */
public final class FullSessions {
    private final Supplier<FilterIndex<Subscribers>> newIndex;
    private final Function<TopicFilter, @Nullable SharedGroup> groups;
    private final Set<String> clients = ConcurrentHashMap.newKeySet();

    /** Null while no session is full. */
    private volatile @Nullable FilterIndex<Subscribers> index;

    /** The QoS 1 and 2 subscriptions of full sessions to one filter. */
    record Subscribers(Set<Subscription> plain, Map<Subscription, TopicFilter> shared) {}

    FullSessions(Supplier<FilterIndex<Subscribers>> newIndex, Function<TopicFilter, @Nullable SharedGroup> groups) {
        this.newIndex = newIndex;
        this.groups = groups;
    }

    /** Whether the session of a client is full. */
    public boolean contains(String clientId) {
        return index != null && clients.contains(clientId);
    }

    /** Their client ids; a live view. */
    public Set<String> clients() {
        return clients;
    }

    /** Whether no session is full. */
    public boolean isEmpty() {
        return index == null;
    }

    /**
     * Whether a message would go to a full session.
     *
     * @param isFullGroup decides for a shared group that has a full member
     */
    boolean rejects(String topic, Predicate<SharedGroup> isFullGroup) {
        FilterIndex<Subscribers> filters = index;
        if (filters == null) {
            return false;
        }
        if (DirectTopics.is(topic)) {
            return !DirectTopics.isAppended(topic) && clients.contains(DirectTopics.client(topic));
        }
        List<Subscribers> matched = new ArrayList<>();
        filters.match(topic, matched::add);
        return matched.stream()
                .anyMatch(each -> !each.plain.isEmpty()
                        || each.shared.values().stream()
                                .map(groups)
                                .anyMatch(group -> group != null && isFullGroup.test(group)));
    }

    /** A subscription is new, or has other options. */
    void subscribed(ClientRecord client, Subscription subscription) {
        if (FullMarker.is(subscription)) {
            if (index == null) {
                index = newIndex.get();
            }
            clients.add(client.clientId());
            client.subscriptions().forEach(this::add);
        } else if (contains(client.clientId())) {
            remove(subscription);
            add(subscription);
        }
    }

    void unsubscribed(ClientRecord client, Subscription subscription) {
        if (!contains(client.clientId())) {
            return;
        }
        remove(subscription);
        if (FullMarker.is(subscription)) {
            client.subscriptions().forEach(this::remove);
            clients.remove(client.clientId());
            if (clients.isEmpty()) {
                index = null;
            }
        }
    }

    private void add(Subscription subscription) {
        FilterIndex<Subscribers> filters = index;
        if (filters == null || subscription.options().qos() == QoS.AT_MOST_ONCE) {
            return;
        }
        Subscribers subscribers = filters.get(subscription.matched());
        if (subscribers == null) {
            subscribers = new Subscribers(ConcurrentHashMap.newKeySet(1), new ConcurrentHashMap<>(1));
            filters.put(subscription.matched(), subscribers);
        }
        if (subscription.isShared()) {
            subscribers.shared.put(subscription, subscription.filter());
        } else {
            subscribers.plain.add(subscription);
        }
    }

    private void remove(Subscription subscription) {
        FilterIndex<Subscribers> filters = index;
        Subscribers subscribers = filters == null ? null : filters.get(subscription.matched());
        if (filters != null && subscribers != null) {
            subscribers.plain.remove(subscription);
            subscribers.shared.remove(subscription);
            if (subscribers.plain.isEmpty() && subscribers.shared.isEmpty()) {
                filters.remove(subscription.matched());
            }
        }
    }
}
