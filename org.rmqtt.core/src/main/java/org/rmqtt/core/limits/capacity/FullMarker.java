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
 * and writes this format. No other class of the core knows it. The subscription identifier, which earlier releases ignore, holds the excess.
 */
public final class FullMarker {
    /** The excess of a queue that is not persisted, or whose owner is of an earlier release. */
    public static final int NO_EXCESS = -1;

    private static final TopicFilter FILTER =
            TopicFilter.parse(Subscription.FULL).orElseThrow();

    private FullMarker() {}

    /** Whether a subscription is the marker. */
    public static boolean is(Subscription subscription) {
        return subscription.matched().equals(Subscription.FULL);
    }

    /** By how many whole reserves the queue exceeds its limit, or {@link #NO_EXCESS}. */
    public static int excess(Subscription marker) {
        return marker.options().subscriptionId() - 1;
    }

    /** The command that records the capacity of a session's queue. */
    public static Command command(
            Capacity capacity, int excess, NodeRef owner, String clientId, long epoch, long number) {
        Command.Filter marker =
                new Command.Filter(FILTER, new SubscriptionOptions(QoS.AT_MOST_ONCE, false, false, 0, excess + 1));
        return capacity.rejects()
                ? new Command.Subscribe(owner, clientId, epoch, number, List.of(marker), false)
                : new Command.Unsubscribe(owner, clientId, epoch, number, List.of(Subscription.FULL));
    }
}
