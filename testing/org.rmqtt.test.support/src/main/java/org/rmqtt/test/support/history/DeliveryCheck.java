package org.rmqtt.test.support.history;

import java.util.Map;
import java.util.Optional;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Flag;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/** Checks each delivery on its own: it was published like that, it has not expired, and the client has a subscription for it. */
final class DeliveryCheck {
    /** Expiry intervals are whole seconds, and a packet takes time to arrive. */
    private static final long EXPIRY_TOLERANCE_MILLIS = 1200;

    private final Map<String, Publication> byText;
    private final FaultTimeline timeline;

    DeliveryCheck(Map<String, Publication> byText, FaultTimeline timeline) {
        this.byText = byText;
        this.timeline = timeline;
    }

    Optional<String> violation(ClientHistory client) {
        for (Delivery delivery : client.deliveries()) {
            Optional<String> kind = problemOf(client, delivery);
            if (kind.isPresent()) {
                return Optional.of(kind.get() + ": " + client.id() + " got " + delivery);
            }
        }
        return Optional.empty();
    }

    private Optional<String> problemOf(ClientHistory client, Delivery delivery) {
        Message received = delivery.message();
        Publication sent = byText.get(received.text());
        // a retained message is delivered to later subscriptions too
        long sentMillis = sent == null || sent.message().kind() == Kind.RETAINED ? 0 : sent.sentMillis();
        Optional<Subscription> subscription = client.subscriptions().stream()
                .filter(each -> each.subscribeMillis() <= delivery.millis()
                        && delivery.millis() <= each.sessionGoneMillis()
                        && sentMillis <= each.unsubAckMillis()
                        && each.filter().test(received.topic()))
                .findFirst();
        if (subscription.isEmpty()) {
            return Optional.of("no subscription");
        }
        if (sent == null) {
            boolean isDeletion = received.length() == 0 && received.kind() == Kind.RETAINED;
            return isDeletion || received.kind() == Kind.WILL ? Optional.empty() : Optional.of("never sent");
        }
        Message message = sent.message();
        if (!message.topic().equals(received.topic())
                || message.length() != received.length()
                || Math.min(message.qos(), subscription.get().qos()) != received.qos()) {
            return Optional.of("altered");
        }
        if (sent.is(Flag.REFUSED) && !sent.is(Flag.RETRANSMITTED)) {
            return Optional.of("delivered although refused");
        }
        return isExpired(sent, delivery) ? Optional.of("expired") : Optional.empty();
    }

    /** A QoS 2 delivery that has begun is completed, also after the expiry [MQTT5-3.3.2-5]. QoS 1 is not retransmitted then. */
    private boolean isExpired(Publication sent, Delivery delivery) {
        return !(delivery.dup() && delivery.message().qos() == 2)
                && delivery.millis() > sent.lastReadMillis() + sent.lifetimeMillis() + EXPIRY_TOLERANCE_MILLIS
                && !timeline.hadWrongClock(sent.sentMillis(), delivery.millis());
    }
}
