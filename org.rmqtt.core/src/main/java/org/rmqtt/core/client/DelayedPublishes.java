package org.rmqtt.core.client;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.inbox.ReceivedPublishes;
import org.rmqtt.core.session.BrokerMessages;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;

/** Hands a client's {@code $delayed} messages to the node's scheduler. It has no state of its own. Confined to the session's loop. */
final class DelayedPublishes {
    /** The delay of a message without the prefix. */
    static final long NOW = -1;

    private static final String LIMITS = "mqtt.delayed_publish_max, mqtt.max_memory_percent";

    private final ClientConnection client;
    private final LoopContext context;
    private final Session session;
    private final PublishRouting routing;

    DelayedPublishes(ClientConnection client, PublishRouting routing) {
        this.client = client;
        this.context = client.context();
        this.session = client.session();
        this.routing = routing;
    }

    /** Pauses an MQTT 3 publisher while its message would be refused, and then runs {@code retry}; false if it need not wait. */
    boolean pauseIfFull(Message message, Runnable retry) {
        DelayedMessages delayed = context.services().delayed();
        if (!delayed.refuses(message) || delayed.alwaysRefuses(message)) {
            return false;
        }
        context.clientEvents().rejections().paused(session, DelayedMessages.FULL + "; see " + LIMITS);
        client.backpressure().awaitCapacity(() -> delayed.refuses(message), retry);
        return true;
    }

    void publish(Message message, QoS qos, int packetId, long seconds) {
        if (session.isReplicated()) {
            routing.inOrder(message, qos, packetId, () -> {
                if (!schedule(message, qos, packetId, seconds)) {
                    routing.routeNow(DelayedMessages.asPublished(message), qos, packetId, false);
                }
            });
        } else if (!schedule(message, qos, packetId, seconds)) {
            routing.inOrder(
                    message,
                    qos,
                    packetId,
                    () -> routing.routeNow(DelayedMessages.asPublished(message), qos, packetId, false));
        }
    }

    /** Schedules or refuses a message; false if it must be routed at once instead. */
    boolean schedule(Message message, QoS qos, int packetId, long seconds) {
        boolean isOnReplicas = qos == QoS.EXACTLY_ONCE && session.isReplicated();
        // with its own number, it is recognized if a repeat is accepted or routed too
        Message later = qos == QoS.EXACTLY_ONCE
                ? message
                : message.withNumber(context.delivery().nextNumber());
        Runnable withRecord =
                qos == QoS.EXACTLY_ONCE && !isOnReplicas ? () -> received().complete(packetId) : null;
        Ticket durable = new Ticket();
        durable.add();
        DelayedMessages.Outcome outcome = BrokerMessages.delay(context, later, seconds, withRecord, durable::settle);
        if (outcome == DelayedMessages.Outcome.REFUSED) {
            routing.refuseOrDisconnect(
                    message, qos, packetId, ReasonCode.QUOTA_EXCEEDED, DelayedMessages.FULL, DropCause.DELAYED_LIMIT);
        } else if (outcome == DelayedMessages.Outcome.WAITS) {
            if (isOnReplicas) {
                received().routed(packetId, received().picks(packetId), durable);
                durable.whenDone(() -> completeOnReplicas(packetId));
            }
            routing.acknowledge(qos, packetId, ReasonCode.SUCCESS, null, durable);
            routing.trackInFlight(message, 0, durable);
        }
        return outcome != DelayedMessages.Outcome.PUBLISH_NOW;
    }

    /** The message is durable: if its client repeats it on any node, that is only acknowledged. */
    private void completeOnReplicas(int packetId) {
        if (!session.isEnded() && session.unreleased().contains(packetId)) {
            received().complete(packetId);
        }
    }

    private ReceivedPublishes received() {
        return session.inbox().received();
    }
}
