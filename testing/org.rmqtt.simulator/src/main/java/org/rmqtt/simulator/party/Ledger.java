package org.rmqtt.simulator.party;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;

/** Tracks every message of a party, and fails at a delivery that is early, altered, repeated or out of order. */
final class Ledger {
    private final Scheduler scheduler;
    private final Map<String, TrackedMessage> messages = new LinkedHashMap<>();
    private final Map<String, Integer> publicationsRead = new HashMap<>();
    private final Map<String, Integer> deliveriesRead = new HashMap<>();
    private int deliveries;

    Ledger(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns the text that identifies the message. */
    String publish(SimClient publisher, String topic, QoS qos, boolean retain, int bytes) {
        int number = messages.size();
        SimClient.Published content = new SimClient.Published(topic, "m" + number, qos, retain, bytes);
        messages.put(content.text(), new TrackedMessage(number, publisher, content, scheduler.millis()));
        publisher.publish(content);
        return content.text();
    }

    Collection<TrackedMessage> messages() {
        return messages.values();
    }

    int deliveries() {
        return deliveries;
    }

    /** Reads what a client has sent and received since the last call. */
    void update(SimClient client) {
        List<Publication> sent = client.publications();
        for (Publication publication : sent.subList(publicationsRead.getOrDefault(client.id(), 0), sent.size())) {
            find(publication.message().text()).publication = publication;
        }
        publicationsRead.put(client.id(), sent.size());
        List<SimClient.Delivery> received = client.deliveries();
        for (SimClient.Delivery delivery :
                received.subList(deliveriesRead.getOrDefault(client.id(), 0), received.size())) {
            onDelivery(delivery, client.visits().get(delivery.visit()));
        }
        deliveriesRead.put(client.id(), received.size());
    }

    private TrackedMessage find(String text) {
        TrackedMessage message = messages.get(text);
        if (message == null) {
            throw new AssertionError("unknown message: nobody has published '" + text + "'");
        }
        return message;
    }

    private void onDelivery(SimClient.Delivery delivery, SimClient.Visit connection) {
        TrackedMessage message = find(delivery.text());
        deliveries++;
        if (delivery.length() != message.content.length()
                || !delivery.topic().equals(message.content.deliveredTopic())) {
            throw new AssertionError("altered: " + message + " arrived as " + delivery);
        }
        // the clocks of the broker and of the client round to whole milliseconds
        long earlyMillis = message.submittedMillis + message.delayMillis() - delivery.millis();
        if (earlyMillis > 1) {
            throw new AssertionError(
                    "early delivery: %s arrived %d ms before it was due".formatted(message, earlyMillis));
        }
        // the PUBACK may have been lost with the connection
        SimClient.Visit previous = message.connection;
        boolean mayRepeat = delivery.qos() == QoS.AT_LEAST_ONCE
                && previous != null
                && (previous.endMillis() != NEVER || connection.endMillis() != NEVER)
                && previous != connection;
        if (previous != null && !mayRepeat) {
            throw new AssertionError("duplicate: " + message + " arrived twice");
        }
        message.connection = connection;
        message.deliveredMillis = Math.min(message.deliveredMillis, delivery.millis());
    }

    /** Fails if a client has received the messages of one publisher and topic out of order. Delayed ones have no order. */
    void checkOrder(SimClient consumer) {
        Map<List<String>, TrackedMessage> latest = new HashMap<>();
        for (String text : new LinkedHashSet<>(consumer.received())) {
            TrackedMessage message = find(text);
            TrackedMessage previous = latest.put(List.of(message.publisher.id(), message.content.topic()), message);
            if (previous != null && previous.number > message.number && message.delayMillis() == 0) {
                throw new AssertionError("reordered: " + previous + " overtook " + message);
            }
        }
    }

    /** The delivered messages, in the order in which the broker has queued them. */
    List<TrackedMessage> inQueueOrder() {
        return messages.values().stream()
                .filter(message -> message.deliveredMillis != NEVER)
                .sorted(Comparator.comparingLong(TrackedMessage::queuedMillis))
                .toList();
    }
}
