package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.routing.LinkRepairs;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.QueuedProto;

/**
 * A client whose session is another node's from an index on. What its node before has not acknowledged by then, it may not have
 * kept: whoever sent it sends it to the new one, before anything newer.
 *
 * @param since the index from which the node before had the client; 0 if that is not known
 */
public record MovedClient(
        String clientId, NodeRef from, NodeRef to, long since, long index, List<Subscription> subscriptions) {
    /** Whether the node before was to take a message for the client that was routed at an index. */
    boolean wasAt(long routedAt) {
        return since <= routedAt && routedAt < index;
    }

    /**
     * What goes to the new node for a message that the client is entitled to; null if it is not. A subscription that is newer than the
     * message does not count: the session may have later messages of the same publisher already.
     */
    ItemProto follow(Message message, long routedAt) {
        assert wasAt(routedAt);
        QoS qos = isDirect(message) ? message.qos() : null;
        boolean retain = false;
        List<Integer> ids = new ArrayList<>(1);
        for (Subscription each : subscriptions) {
            SubscriptionOptions options = each.options();
            boolean isOwn =
                    options.noLocal() && clientId.equals(message.origin().clientId());
            if (!each.isShared()
                    && !isOwn
                    && !LinkRepairs.isDeclined(message, options)
                    && each.since() <= routedAt
                    && Topics.matches(each.matched(), message.topic())) {
                qos = qos == null ? options.qos() : qos.max(options.qos());
                retain |= options.retainAsPublished();
                if (options.subscriptionId() != 0) {
                    ids.add(options.subscriptionId());
                }
            }
        }
        if (qos == null || qos.min(message.qos()) == QoS.AT_MOST_ONCE) {
            return null;
        }
        return follow(
                clientId,
                index,
                QueuedMessages.encode(
                        message,
                        qos.min(message.qos()),
                        LinkRepairs.retainFlag(message, retain),
                        QueuedMessages.ids(ids),
                        null));
    }

    /** Its filters, shared subscriptions aside. */
    List<String> plainFilters() {
        List<String> filters = new ArrayList<>(subscriptions.size());
        for (Subscription each : subscriptions) {
            if (!each.isShared()) {
                filters.add(each.matched());
            }
        }
        return filters;
    }

    private boolean isDirect(Message message) {
        return DirectTopics.is(message.topic())
                && DirectTopics.client(message.topic()).equals(clientId);
    }

    /** Whether the topic of a message is still routed to the client, shared subscriptions aside. */
    boolean isRouted(Message message) {
        return isDirect(message)
                || subscriptions.stream()
                        .anyMatch(each -> !each.isShared() && Topics.matches(each.matched(), message.topic()));
    }

    /** What goes to the new node for a message for which the client was picked by a shared subscription, as subscribed. */
    ItemProto follow(Message message, String sharedFilter) {
        return subscriptions.stream()
                .filter(each -> each.text().equals(sharedFilter))
                .findAny()
                .map(each -> follow(clientId, index, message, each.filter(), each.options()))
                .orElse(null);
    }

    /** A message for one member of a shared group; null if it gets that with QoS 0. */
    static ItemProto follow(
            String clientId, long index, Message message, TopicFilter filter, SubscriptionOptions options) {
        QoS qos = options.qos().min(message.qos());
        int[] ids = options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()};
        return qos == QoS.AT_MOST_ONCE
                ? null
                : follow(
                        clientId,
                        index,
                        QueuedMessages.encode(
                                message, qos, options.retainAsPublished() && message.retain(), ids, new Share(filter)));
    }

    /**
     * A message for one client, whose session has another node.
     *
     * @param index the index from which that node has it
     */
    public static ItemProto follow(String clientId, long index, QueuedProto.Builder entry) {
        return ItemProto.newBuilder()
                .setIndex(index)
                .setFollow(FollowProto.newBuilder().setClientId(clientId).setEntry(entry))
                .build();
    }
}
