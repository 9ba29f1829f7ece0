package org.rmqtt.core.limits.capacity;

import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;

/**
 * Encodes a {@link Capacity#FULL} queue in the replicated state, as a subscription that matches no message. Every release of level 6 reads
 * and writes this format. No other class of the core knows it.
 */
public final class FullMarker {
    private static final Command.Filter FILTER = new Command.Filter(
            TopicFilter.parse(Subscription.FULL).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE));

    private FullMarker() {}

    /** Whether a subscription is the marker. */
    public static boolean is(Subscription subscription) {
        return subscription.matched().equals(Subscription.FULL);
    }

    /** The command that records the capacity of a session's queue. */
    public static Command command(Capacity capacity, NodeRef owner, String clientId, long epoch, long number) {
        return capacity.rejects()
                ? new Command.Subscribe(owner, clientId, epoch, number, List.of(FILTER), false)
                : new Command.Unsubscribe(owner, clientId, epoch, number, List.of(Subscription.FULL));
    }
}
