package org.rmqtt.core.routing;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.capacity.Capacity;
import org.rmqtt.core.capacity.ClusterCapacity;
import org.rmqtt.core.capacity.Rejection;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;

/** The capacity of the receivers in a routing table: of their queues, and of the nodes that persist them. Any thread. */
public final class CapacityTable {
    private final RoutingTable table;
    private final FullSessions queues;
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
        ClusterCapacity nodes = storage.get();
        boolean isFull = !nodes.isAvailable()
                && !DirectTopics.isAppended(topic)
                && Arrays.stream(matched).anyMatch(routes -> needsFullNode(routes, nodes, avoidsFull));
        return isFull ? Rejection.STORAGE_FULL : null;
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

    /** For a group that has a full member. */
    private boolean rejects(SharedGroup group, boolean avoidsFull) {
        return !group.readsQueue()
                && (!avoidsFull || Arrays.stream(group.members()).allMatch(this::isFull));
    }
}
