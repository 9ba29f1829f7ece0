package org.rmqtt.core.routing;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.InnerIds;

/** The capacity of the receivers in a routing table: of their queues, and of the nodes that persist them. Any thread. */
public final class CapacityTable {
    private final RoutingTable table;
    private final FullSessions queues;
    private final DrainReserve storageReserve = new DrainReserve("");
    private volatile Supplier<ClusterCapacity> storage = () -> ClusterCapacity.AVAILABLE;

    CapacityTable(RoutingTable table, FullSessions queues) {
        this.table = table;
        this.queues = queues;
    }

    void setStorage(Supplier<ClusterCapacity> newStorage) {
        storage = newStorage;
    }

    /** Whether no message is rejected, whatever its topic. */
    public boolean acceptsAll() {
        return queues.isEmpty() && storage.get().isAvailable();
    }

    /** Whether a member of a shared group is {@link Capacity#FULL}. */
    boolean isFull(SharedGroup.Member member) {
        return queues.contains(member.clientId()) || lacksStorage(member);
    }

    private boolean lacksStorage(SharedGroup.Member member) {
        return storage.get().rejectsSessionsOn(member.nodeId()) && member.hasCopies();
    }

    /**
     * Why a QoS 1 or 2 message must not be routed; null if it may.
     *
     * @param matched the routes of the topic
     * @param avoidsFull whether shared groups skip full members, and so reject only if all are full
     */
    public @Nullable Rejection rejection(String topic, FilterRoutes[] matched, boolean avoidsFull) {
        if (queues.rejects(topic, group -> rejects(group, avoidsFull))) {
            return Rejection.QUEUE_FULL;
        }
        return needsFullNode(topic, matched, avoidsFull) ? Rejection.STORAGE_FULL : null;
    }

    /** The reserves of all full queues and nodes that a message would go to. */
    public Set<DrainReserve> reservesFor(String publisher, String topic, FilterRoutes[] matched, boolean avoidsFull) {
        Set<DrainReserve> reserves = queues.reservesFor(publisher, topic, group -> rejects(group, avoidsFull));
        if (needsFullNode(topic, matched, avoidsFull)) {
            reserves.add(storageReserve);
        }
        return reserves;
    }

    /** The reserve for full storage, on whichever node. */
    public DrainReserve storageReserve() {
        return storageReserve;
    }

    /** Whether a persistent session of this node may get a message with these routes. */
    public boolean mayPersistLocally(FilterRoutes[] matched) {
        return Arrays.stream(matched)
                .anyMatch(routes -> routes.groups().length > 0
                        || routes.local().anyMatch(subscription -> {
                            ClientRecord client =
                                    table.client(subscription.client().clientId());
                            return client != null && client.expirySeconds() > 0;
                        }));
    }

    /** Whether a full node of the cluster has a replica of a session. */
    public boolean isOnFullNode(String clientId) {
        ClientRecord client = table.client(clientId);
        InboxPlace place = client == null ? null : client.inbox();
        return place != null
                && place.holders().stream()
                        .anyMatch(node -> storage.get().of(node).rejects());
    }

    /** The same for the work queue that the members of a group read. */
    public boolean isOnFullNode(TopicFilter consumers) {
        if (consumers.group().startsWith(WorkQueues.GROUP_PREFIX)) {
            String name = InnerIds.WORK_QUEUE + consumers.group().substring(WorkQueues.GROUP_PREFIX.length());
            return Stream.concat(Stream.of(0L), storage.get().nodes().keySet().stream())
                    .anyMatch(node -> isOnFullNode(InnerIds.feed(node, name)));
        }
        SharedGroup group = table.group(consumers);
        return group != null
                && Arrays.stream(group.members())
                        .map(SharedGroup.Member::clientId)
                        .anyMatch(member -> InnerIds.isReserved(member) && isOnFullNode(member));
    }

    private boolean needsFullNode(String topic, FilterRoutes[] matched, boolean avoidsFull) {
        ClusterCapacity nodes = storage.get();
        return !nodes.isAvailable()
                && !DirectTopics.isAppended(topic)
                && Arrays.stream(matched).anyMatch(routes -> needsFullNode(routes, nodes, avoidsFull));
    }

    private boolean needsFullNode(FilterRoutes routes, ClusterCapacity nodes, boolean avoidsFull) {
        for (long node : routes.remoteNodes()) {
            if (routes.isPersistentAt(node) && nodes.rejectsSessionsOn(node)) {
                return true;
            }
        }
        for (SharedGroup group : routes.groups()) {
            if (rejects(group, avoidsFull) && Arrays.stream(group.members()).anyMatch(this::lacksStorage)) {
                return true;
            }
        }
        return nodes.rejectsSessionsOn(nodes.ownNode()) && routes.local().anyMatch(this::isPersisted);
    }

    private boolean isPersisted(LocalSubscription subscription) {
        ClientRecord client = table.client(subscription.client().clientId());
        return client != null
                && client.inbox() != null
                && subscription.options().qos() != QoS.AT_MOST_ONCE;
    }

    private boolean rejects(SharedGroup group, boolean avoidsFull) {
        Stream<SharedGroup.Member> members = Arrays.stream(group.members());
        return !group.readsQueue() && (avoidsFull ? members.allMatch(this::isFull) : members.anyMatch(this::isFull));
    }
}
