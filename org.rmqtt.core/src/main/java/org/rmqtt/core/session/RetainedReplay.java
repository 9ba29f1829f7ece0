package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.core.retain.RetainedMessages;

/**
 * The retained messages of one new subscription on their way to the client. They are looked up once, and each is sent when
 * its turn comes if it is still the one that is retained. Only names and numbers are kept. Confined to the session's loop.
 */
final class RetainedReplay {
    private final RetainedMessages store;
    private final String[] topics;
    private final long[] numbers;
    private final QoS granted;
    private final int[] subscriptionIds;
    private int next;
    private boolean replaced;

    RetainedReplay(RetainedMessages store, List<Message> found, SubscriptionOptions options) {
        this(store, found, options.qos(), options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()});
    }

    /** What another node has not sent. */
    RetainedReplay(RetainedMessages store, SessionContent.Owed owed) {
        this(
                store,
                owed.topics().stream()
                        .map(store::current)
                        .filter(Objects::nonNull)
                        .toList(),
                owed.qos(),
                owed.subscriptionIds());
    }

    private RetainedReplay(RetainedMessages store, List<Message> found, QoS granted, int[] subscriptionIds) {
        this.store = store;
        this.topics = found.stream().map(Message::topic).toArray(String[]::new);
        this.numbers = found.stream().mapToLong(Message::number).toArray();
        this.granted = granted;
        this.subscriptionIds = subscriptionIds;
    }

    /** The next message, which stays the next one until {@link #sent}; null when there is none. */
    Queued peek(long nowMillis) {
        for (; next < topics.length; next++) {
            Message message = store.current(topics[next]);
            if (message != null && message.number() != numbers[next]) {
                replaced = true;
            } else if (message != null && !message.isExpired(nowMillis)) {
                return new Queued(message, granted.min(message.qos()), true, subscriptionIds, null);
            }
        }
        return null;
    }

    /** What is left of those that are still retained. */
    SessionContent.Owed left() {
        List<String> left = new ArrayList<>();
        for (int i = next; i < topics.length; i++) {
            Message message = store.current(topics[i]);
            if (message != null && message.number() == numbers[i]) {
                left.add(topics[i]);
            }
        }
        return new SessionContent.Owed(left, granted, subscriptionIds);
    }

    /** The next message is on its way. */
    void sent() {
        next++;
    }

    /** Whether a message was left out because a newer one is retained, of which the client gets a live copy. */
    boolean hasReplaced() {
        return replaced;
    }

    /** How many messages are left. */
    int remaining() {
        return topics.length - next;
    }
}
