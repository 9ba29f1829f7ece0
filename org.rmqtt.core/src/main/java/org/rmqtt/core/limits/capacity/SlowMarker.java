package org.rmqtt.core.limits.capacity;

import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;

/**
 * Encodes in the replicated state that links wait for a session, as a subscription that matches no message. An earlier release ignores the
 * marker and never removes it, so its subscription identifier ties it to one connection.
 */
public final class SlowMarker {
    /** The text of the subscription. */
    public static final String TEXT = Subscription.NOTE + "slow";

    private static final TopicFilter FILTER = TopicFilter.parse(TEXT).orElseThrow();
    private static final int MAX_SUBSCRIPTION_ID = 268_435_455;

    private SlowMarker() {}

    /** Whether a session has the marker, and has had no new connection or owner since; any thread. */
    public static boolean isCurrent(ClientRecord client) {
        SubscriptionOptions marker = client.options(TEXT);
        return marker != null && marker.subscriptionId() == idOf(client.epoch());
    }

    private static int idOf(long epoch) {
        return 1 + Math.floorMod(epoch, MAX_SUBSCRIPTION_ID);
    }

    /** The command that adds or removes the marker. */
    public static Command command(boolean isSlow, NodeRef owner, String clientId, long epoch, long number) {
        Command.Filter marker =
                new Command.Filter(FILTER, new SubscriptionOptions(QoS.AT_MOST_ONCE, false, false, 0, idOf(epoch)));
        return isSlow
                ? new Command.Subscribe(owner, clientId, epoch, number, List.of(marker), false)
                : new Command.Unsubscribe(owner, clientId, epoch, number, List.of(TEXT));
    }
}
