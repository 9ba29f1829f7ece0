package org.rmqtt.core.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.session.LoopContext;

/**
 * Makes the messages that arrive over a link wait for their subscribers: on the accepting side those of the link's connection, and on the
 * dialing side those of the plug-in's publisher. Confined to the session's loop.
 */
final class LinkInflow {
    /** No release of the dialing side uses this packet identifier for a message. Its PUBACK only restarts that side's timeout. */
    private static final int HEARTBEAT_PACKET_ID = 0xF000;

    private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** By then the plug-in knows which filters a lost node has left without a subscriber. */
    private static final long NODE_LOSS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientConnection client;
    private final LoopContext context;
    private long heartbeatNanos;

    LinkInflow(ClientConnection client) {
        this.client = client;
        this.context = client.context();
    }

    private boolean isFromLink(Message message) {
        return client.link() != null
                || (message.origin().kind() == Origin.Kind.BRIDGE && LinkIds.hasCrossed(message.origin()));
    }

    /** Whether a message must wait before it is routed. */
    boolean mustWait(Message message) {
        if (!isFromLink(message)) {
            return false;
        }
        Guarded<LinkGate> gate = context.services().hooks().linkGate();
        return (message.qos() != QoS.AT_MOST_ONCE && context.delivery().hasSlowSubscriber(message.topic()))
                || (gate != null
                        && (mayLoseSubscriber(gate, message)
                                || gate.call(each -> each.awaitsSubscriber(message), false)));
    }

    /** A clean subscriber ends with its node, so the wait for it begins when that node stops responding. */
    private boolean mayLoseSubscriber(Guarded<LinkGate> gate, Message message) {
        LoopDelivery delivery = context.delivery();
        if (!delivery.isClustered()) {
            return false;
        }
        long sinceLoss = delivery.nanosSinceNodeLoss();
        long nanos = sinceLoss < NODE_LOSS_NANOS ? sinceLoss : delivery.subscriberSilenceNanos(message.topic());
        return nanos != Long.MAX_VALUE
                && nanos
                        < gate.call(each -> each.linger(message.origin()), Duration.ZERO)
                                .toNanos();
    }

    /**
     * Holds the connection while a message must wait, and then runs an action; never if the connection ends first. A plug-in that is
     * stopping ends the connection, and not the wait.
     */
    void await(Message message, Runnable then) {
        heartbeatNanos = context.env().nanoTime();
        client.backpressure()
                .awaitCapacity(
                        () -> {
                            heartbeat();
                            return context.services().hooks().linkGate() == null || mustWait(message);
                        },
                        then);
    }

    private void heartbeat() {
        long now = context.env().nanoTime();
        if (client.link() != null
                && now - heartbeatNanos >= HEARTBEAT_NANOS
                && client.connection().isWritable()) {
            heartbeatNanos = now;
            client.connection().send(new PubAck(HEARTBEAT_PACKET_ID, ReasonCode.SUCCESS, PropertySet.NONE));
        }
    }

    /** Reports a message that is about to be routed, if it has crossed for nobody. */
    void countIfUnrouted(Message message) {
        if (isFromLink(message) && !context.delivery().hasSubscriberBesidesLinks(message.topic())) {
            Guarded<LinkGate> gate = context.services().hooks().linkGate();
            if (gate != null) {
                boolean unused = gate.run(each -> each.onUnrouted(message));
            }
        }
    }
}
