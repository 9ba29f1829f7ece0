package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.rmqtt.api.lease.QueueConsumer.Delivery;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.MessageTime;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.routing.LocalSubscription;

/**
 * Sends the messages of work queues to one connection. They share its window and rate with the session's own messages, which go first. They are
 * not in the inbox, and return to their queue when the connection ends. Confined to the session's loop.
 */
final class QueueDeliveries {
    private final Outbound outbound;

    /** At most a window for each queue that the client reads. */
    private final Deque<Entry> unsent = new ArrayDeque<>();

    /** A delivery, and the subscription that it is for. */
    record Entry(Delivery delivery, LocalSubscription subscription) {
        TopicFilter filter() {
            return subscription.share().filter();
        }
    }

    QueueDeliveries(Outbound outbound) {
        this.outbound = outbound;
        // a client that acknowledges late, on its next connection, should not hit another message
        outbound.inflightMessages().randomizePacketIds();
    }

    void add(Entry entry) {
        unsent.add(entry);
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Sends as much as the client takes. */
    void write() {
        Session session = outbound.session();
        while (hasUnsent() && outbound.mayWrite(QoS.AT_LEAST_ONCE) && outbound.takeToken()) {
            Entry next = unsent.remove();
            if (next.subscription.has(session, next.filter().text()) && next.delivery.begin()) {
                write(next, session);
            } else {
                next.delivery.end(Outcome.UNSENT);
            }
        }
    }

    private void write(Entry entry, Session session) {
        Environment env = session.context().env();
        Message message = MessageTime.fromMachine(entry.delivery.message(), env);
        if (message.isExpired(env.currentTimeMillis())) {
            entry.delivery.end(Outcome.EXPIRED);
            return;
        }
        SubscriptionOptions options = entry.subscription.options();
        QoS qos = QoS.AT_LEAST_ONCE.min(options.qos()).min(message.qos());
        boolean retain = options.retainAsPublished() && message.retain();
        int[] ids = options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()};
        int packetId = qos == QoS.AT_MOST_ONCE ? 0 : outbound.inflightMessages().nextPacketId();
        Message shown = outbound.isWithheld(message) ? null : outbound.shown(message);
        if (shown == null || !outbound.connection().publish(shown, null, qos, retain, false, packetId, ids)) {
            entry.delivery.end(Outcome.UNDELIVERABLE);
            return;
        }
        session.context().clientEvents().delivered(session, message, qos, retain, packetId);
        if (packetId == 0) {
            entry.delivery.end(Outcome.ACKNOWLEDGED);
            return;
        }
        Inflight sent = new Inflight(packetId, message, qos, retain, ids, null);
        sent.ofQueue = entry;
        sent.sentNanos = env.nanoTime();
        outbound.inflightMessages().add(sent);
    }

    private List<Inflight> inFlight() {
        return outbound.inflightMessages().window().inOrder().stream()
                .filter(sent -> sent.ofQueue != null)
                .toList();
    }

    /** Whether a message of a subscription is in flight that was sent after some time. */
    boolean hasInFlight(TopicFilter filter, long sinceNanos) {
        return inFlight().stream()
                .anyMatch(sent -> sent.ofQueue.filter().equals(filter) && sent.sentNanos - sinceNanos > 0);
    }

    /** The connection has ended. */
    void close() {
        for (Inflight sent : inFlight()) {
            outbound.inflightMessages().remove(sent);
            sent.ofQueue.delivery.end(Outcome.DISCONNECTED);
        }
        while (hasUnsent()) {
            unsent.remove().delivery.end(Outcome.UNSENT);
        }
    }
}
