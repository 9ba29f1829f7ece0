package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.inbox.ReceivedPublishes;
import org.rmqtt.core.session.Session;

/** Answers a QoS 2 PUBLISH whose packet identifier has not been released. It has no state of its own. Confined to the session's loop. */
final class RepeatedPublishes {
    private final ClientConnection client;
    private final Session session;
    private final PublishRouting routing;

    RepeatedPublishes(ClientConnection client, PublishRouting routing) {
        this.client = client;
        this.session = client.session();
        this.routing = routing;
    }

    /** The message is null if all subscribers are known to have it. */
    void answer(@Nullable Message message, int packetId, long delaySeconds) {
        if (session.inbox().isPersistent()) {
            // messages of the previous connection may still wait to be routed
            session.inbox().whenCommitted(routing.enqueue(message, () -> answerNow(message, packetId, delaySeconds)));
        } else {
            answerNow(message, packetId, delaySeconds);
        }
    }

    /** Also runs for a closed connection, because the messages behind this one are routed too. */
    private void answerNow(@Nullable Message message, int packetId, long delaySeconds) {
        if (routing.isAcknowledgementPending(packetId) || session.isEnded()) {
            return;
        }
        ReceivedPublishes received = session.inbox().received();
        long number = received.numberToOffer(packetId);
        if (message != null && number != 0) {
            routeAgain(message.withNumber(number), packetId, delaySeconds);
        } else {
            // a delayed message is accepted before it is persisted
            Ticket persisted = client.context().delivery().persistence().awaitJournal(received.pending(packetId));
            routing.acknowledge(QoS.EXACTLY_ONCE, packetId, ReasonCode.SUCCESS, null, persisted);
        }
    }

    /** An earlier connection has sent the message, and it is unknown who has received it. Duplicate filters recognize its number. */
    private void routeAgain(Message message, int packetId, long delaySeconds) {
        boolean isDelayed = delaySeconds != DelayedPublishes.NOW;
        // the node that accepted a delayed message may have failed before persisting it
        if (!isDelayed
                || !new DelayedPublishes(client, routing).schedule(message, QoS.EXACTLY_ONCE, packetId, delaySeconds)) {
            Message routed = isDelayed ? DelayedMessages.asPublished(message) : message;
            routing.routeNow(routed, QoS.EXACTLY_ONCE, packetId, true);
        }
    }
}
