package org.rmqtt.test.support.history;

import static org.rmqtt.test.support.history.ClientHistory.NEVER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/** A new connection of a client finds its durable session, and replaces the previous connection. */
final class TakeoverCheck {
    private TakeoverCheck() {}

    /** A session is persisted with its first SUBACK at the latest. */
    static Optional<String> lostSession(ClientHistory client) {
        long persisted = client.subscriptions().stream()
                .mapToLong(Subscription::subAckMillis)
                .min()
                .orElse(NEVER);
        return client.connections().stream()
                .filter(each -> client.isDurable()
                        && each.isAccepted()
                        && each.startMillis() > persisted
                        && !each.sessionPresent())
                .findFirst()
                .map(each -> "lost session: " + client.id() + " got Session Present 0 on " + each);
    }

    static Stream<String> unclosed(ClientHistory client) {
        List<Connection> connections = client.connections();
        return IntStream.range(0, connections.size())
                .filter(i -> connections.get(i).isAccepted()
                        && connections.get(i).endMillis() == NEVER
                        && successor(client, i).isPresent())
                .mapToObj(i ->
                        "two connections: " + client.id() + " has reconnected, and still has " + connections.get(i));
    }

    /** A node that is partitioned or paused does not know of the newer connection yet. */
    static Optional<String> staleDelivery(
            ClientHistory client, Map<String, Publication> byText, FaultTimeline timeline) {
        for (Delivery delivery : client.deliveries()) {
            Publication sent = byText.get(delivery.message().text());
            Optional<Connection> newer = successor(client, delivery.connection());
            if (sent != null
                    && newer.isPresent()
                    && sent.sentMillis() > newer.get().acceptedMillis()
                    && !timeline.wasImpaired(
                            client.connectionOf(delivery).node(), newer.get().startMillis(), delivery.millis())) {
                return Optional.of("stale connection: " + client.id() + " got " + delivery + " after " + newer.get());
            }
        }
        return Optional.empty();
    }

    private static Optional<Connection> successor(ClientHistory client, int index) {
        List<Connection> all = client.connections();
        return all.subList(index + 1, all.size()).stream()
                .filter(Connection::isAccepted)
                .findFirst();
    }
}
