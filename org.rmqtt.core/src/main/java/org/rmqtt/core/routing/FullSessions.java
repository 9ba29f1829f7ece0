package org.rmqtt.core.routing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.core.limits.capacity.ClosedFilter;
import org.rmqtt.core.limits.capacity.FullMarker;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InnerIds;
import org.rmqtt.state.Subscription;

/**
 * The sessions of all nodes that have the {@link FullMarker}, and the topics for which they reject publishers. The applier writes;
 * any thread reads.
 */
public final class FullSessions {
    private final String marker;
    private final Supplier<FilterIndex<Subscribers>> newIndex;
    private final Function<TopicFilter, @Nullable SharedGroup> groups;
    private final Map<String, DrainReserve> clients = new ConcurrentHashMap<>();

    /** The subscriptions of full work queues. */
    private final Map<Subscription, FullWorkQueue> workQueues = new ConcurrentHashMap<>();

    /** The subscriptions by which the peers of a broadcast cluster close filters. The applier's. */
    private final Set<Subscription> closedByPeers = new HashSet<>();

    /** Null while no session is full. */
    private volatile @Nullable FilterIndex<Subscribers> index;

    /** The QoS 1 and 2 subscriptions of full sessions to one filter. */
    record Subscribers(Map<Subscription, DrainReserve> plain, Map<Subscription, TopicFilter> shared) {}

    private record FullWorkQueue(TopicFilter consumers, DrainReserve reserve) {}

    /** The marker is the text of the {@link FullMarker}, or of another subscription that holds back some publishers. */
    FullSessions(
            String marker,
            Supplier<FilterIndex<Subscribers>> newIndex,
            Function<TopicFilter, @Nullable SharedGroup> groups) {
        this.marker = marker;
        this.newIndex = newIndex;
        this.groups = groups;
    }

    /** Whether the session of a client is full. */
    public boolean contains(String clientId) {
        return index != null && clients.containsKey(clientId);
    }

    /** The excess in the marker of a session. */
    public int reportedExcess(String clientId) {
        DrainReserve reserve = clients.get(clientId);
        return reserve != null && reserve.isPersisted() ? reserve.excess() : FullMarker.NO_EXCESS;
    }

    /** Their client ids; a live view. */
    public Set<String> clients() {
        return clients.keySet();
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
        return rejects(topic, clientId -> true, isFullGroup);
    }

    /** The same for those of the sessions that pass a test. */
    boolean rejects(String topic, Predicate<String> counts, Predicate<SharedGroup> isFullGroup) {
        FilterIndex<Subscribers> filters = index;
        if (filters == null) {
            return false;
        }
        if (DirectTopics.is(topic)) {
            return !DirectTopics.isAppended(topic)
                    && clients.containsKey(DirectTopics.client(topic))
                    && counts.test(DirectTopics.client(topic));
        }
        List<Subscribers> matched = new ArrayList<>();
        filters.match(topic, matched::add);
        return matched.stream()
                .anyMatch(each -> each.plain.values().stream().anyMatch(reserve -> counts.test(reserve.clientId()))
                        || each.shared.values().stream()
                                .map(groups)
                                .anyMatch(group -> group != null && isFullGroup.test(group)));
    }

    /** The reserves of the full queues that a client consumes from: its own, and the work queues that it subscribes to. */
    public Stream<DrainReserve> consumedBy(String clientId) {
        return Stream.concat(
                reserveOf(clientId),
                workQueues.values().stream()
                        .filter(queue -> {
                            SharedGroup group = groups.apply(queue.consumers);
                            return group != null && group.member(clientId) != null;
                        })
                        .map(FullWorkQueue::reserve));
    }

    /** The reserve of a session, if it is full. */
    public Stream<DrainReserve> reserveOf(String clientId) {
        return Stream.ofNullable(clients.get(clientId));
    }

    /** The reserve of the work queue that the members of a group read, if it is full. */
    public Stream<DrainReserve> reserveOf(TopicFilter consumers) {
        return workQueues.values().stream()
                .filter(queue -> queue.consumers.equals(consumers))
                .map(FullWorkQueue::reserve);
    }

    /** The reserves of the sessions that {@linkplain #rejects reject} a topic. For a shared group, the publisher's own counts, or else the least used. */
    Set<DrainReserve> reservesFor(String publisher, String topic, Predicate<SharedGroup> isFullGroup) {
        Set<DrainReserve> reserves = new HashSet<>();
        FilterIndex<Subscribers> filters = index;
        if (DirectTopics.is(topic)) {
            reserveOf(DirectTopics.client(topic)).forEach(reserves::add);
        } else if (filters != null) {
            filters.match(topic, each -> {
                reserves.addAll(each.plain.values());
                for (TopicFilter filter : new HashSet<>(each.shared.values())) {
                    SharedGroup group = groups.apply(filter);
                    if (group != null && isFullGroup.test(group)) {
                        boolean isFullMember = contains(publisher) && group.member(publisher) != null;
                        Arrays.stream(group.members())
                                .map(SharedGroup.Member::clientId)
                                .filter(member -> !isFullMember || member.equals(publisher))
                                .flatMap(this::reserveOf)
                                .min(Comparator.comparingLong(DrainReserve::usedBytes))
                                .ifPresent(reserves::add);
                    }
                }
            });
        }
        return reserves;
    }

    /** A subscription is new, or has other options. */
    void subscribed(ClientRecord client, Subscription subscription) {
        String closed = closedFilter(client, subscription);
        if (closed != null) {
            FilterIndex<Subscribers> filters = Objects.requireNonNullElseGet(index, newIndex);
            index = filters;
            closedByPeers.add(subscription);
            subscribersOf(filters, closed).plain.putIfAbsent(subscription, new DrainReserve(client.clientId()));
        } else if (subscription.matched().equals(marker)) {
            if (index == null) {
                index = newIndex.get();
            }
            clients.computeIfAbsent(client.clientId(), DrainReserve::new)
                    .setReportedExcess(FullMarker.excess(subscription));
            client.subscriptions().forEach(each -> add(client.clientId(), each));
        } else if (contains(client.clientId())) {
            remove(subscription);
            add(client.clientId(), subscription);
        }
    }

    void unsubscribed(ClientRecord client, Subscription subscription) {
        String closed = closedFilter(client, subscription);
        if (closed != null) {
            closedByPeers.remove(subscription);
            remove(subscription, closed);
            dropIndexIfUnused();
        }
        if (!contains(client.clientId())) {
            return;
        }
        remove(subscription);
        if (subscription.matched().equals(marker)) {
            client.subscriptions().forEach(this::remove);
            clients.remove(client.clientId());
            dropIndexIfUnused();
        }
    }

    private @Nullable String closedFilter(ClientRecord client, Subscription subscription) {
        return marker.equals(Subscription.FULL) ? ClosedFilter.decode(client.clientId(), subscription) : null;
    }

    private void dropIndexIfUnused() {
        if (clients.isEmpty() && closedByPeers.isEmpty()) {
            index = null;
        }
    }

    private static Subscribers subscribersOf(FilterIndex<Subscribers> filters, String filter) {
        Subscribers subscribers = filters.get(filter);
        if (subscribers == null) {
            subscribers = new Subscribers(new ConcurrentHashMap<>(1), new ConcurrentHashMap<>(1));
            filters.put(filter, subscribers);
        }
        return subscribers;
    }

    private void add(String clientId, Subscription subscription) {
        DrainReserve reserve = clients.get(clientId);
        FilterIndex<Subscribers> filters = index;
        if (filters == null || reserve == null || subscription.options().qos() == QoS.AT_MOST_ONCE) {
            return;
        }
        Subscribers subscribers = subscribersOf(filters, subscription.matched());
        if (subscription.isShared()) {
            subscribers.shared.put(subscription, subscription.filter());
        } else {
            subscribers.plain.put(subscription, reserve);
        }
        InnerIds.workQueue(clientId)
                .flatMap(name -> TopicFilter.parse(
                        subscription.isShared()
                                ? subscription.text()
                                : "$share/" + WorkQueues.GROUP_PREFIX + name + "/" + subscription.matched()))
                .ifPresent(consumers -> workQueues.put(subscription, new FullWorkQueue(consumers, reserve)));
    }

    private void remove(Subscription subscription) {
        workQueues.remove(subscription);
        remove(subscription, subscription.matched());
    }

    private void remove(Subscription subscription, String filter) {
        FilterIndex<Subscribers> filters = index;
        Subscribers subscribers = filters == null ? null : filters.get(filter);
        if (filters != null && subscribers != null) {
            subscribers.plain.remove(subscription);
            subscribers.shared.remove(subscription);
            if (subscribers.plain.isEmpty() && subscribers.shared.isEmpty()) {
                filters.remove(filter);
            }
        }
    }
}
