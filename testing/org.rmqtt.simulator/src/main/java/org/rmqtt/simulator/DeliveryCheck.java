package org.rmqtt.simulator;

import java.util.Map;
import java.util.Optional;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Delivery;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SubscriptionPeriod;

/** Checks each delivery on its own: it was published like that, it has not expired, and the client has a subscription for it. */
final class DeliveryCheck {
    /** Expiry intervals are whole seconds, and a packet takes time to arrive. */
    private static final long EXPIRY_TOLERANCE_MILLIS = 1200;

    private final Map<String, Publication> byText;
    private final Timeline timeline;

    DeliveryCheck(Map<String, Publication> byText, Timeline timeline) {
        this.byText = byText;
        this.timeline = timeline;
    }

    Optional<String> violation(SimClient client) {
        for (Delivery delivery : client.deliveries()) {
            Optional<String> kind = problemOf(client, delivery);
            if (kind.isPresent()) {
                return Optional.of(kind.get() + ": " + client.id() + " got " + delivery);
            }
        }
        return Optional.empty();
    }

    private Optional<String> problemOf(SimClient client, Delivery delivery) {
        Publication sent = byText.get(delivery.text());
        // a retained message is delivered to later subscriptions too
        long sentMillis = sent == null || sent.message().retain() ? 0 : sent.sentMillis();
        Optional<SubscriptionPeriod> subscription = client.subscriptionHistory().stream()
                .filter(period -> period.subscribeMillis() <= delivery.millis()
                        && delivery.millis() <= period.sessionGoneMillis()
                        && sentMillis <= period.unsubAckMillis()
                        && period.matches(delivery.topic()))
                .findFirst();
        if (subscription.isEmpty()) {
            return Optional.of("no subscription");
        }
        if (sent == null) {
            boolean isDeletion = delivery.length() == 0 && delivery.topic().startsWith(RetainedCheck.PREFIX);
            return isDeletion || delivery.topic().startsWith("will/") ? Optional.empty() : Optional.of("never sent");
        }
        Published message = sent.message();
        int qos = Math.min(message.qos().value(), subscription.get().qos().value());
        if (!message.deliveredTopic().equals(delivery.topic())
                || message.length() != delivery.length()
                || qos != delivery.qos().value()) {
            return Optional.of("altered");
        }
        if (sent.isRefused() && !sent.isRetransmitted()) {
            return Optional.of("delivered although refused");
        }
        return isExpired(sent, delivery) ? Optional.of("expired") : Optional.empty();
    }

    /** A delivery that has begun is completed, also after the expiry [MQTT5-3.3.2-5]. */
    private boolean isExpired(Publication sent, Delivery delivery) {
        long deadline = sent.lastReadMillis() + 1000 * sent.message().expirySeconds() + EXPIRY_TOLERANCE_MILLIS;
        return History.mayExpire(sent.message())
                && !delivery.dup()
                && delivery.millis() > deadline
                && !timeline.has(Timeline.Event.WRONG_CLOCK, Timeline.ANY_NODE, sent.sentMillis(), delivery.millis());
    }
}
