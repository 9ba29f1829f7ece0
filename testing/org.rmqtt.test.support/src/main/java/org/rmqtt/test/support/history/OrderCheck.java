package org.rmqtt.test.support.history;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Flag;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;
import org.rmqtt.test.support.history.ClientHistory.Publication;

/**
 * The messages of one connection with one QoS, topic for topic, first arrive in the order of their publication. Between two
 * persistent sessions that holds across connections too.
 */
final class OrderCheck {
    private final Set<String> durableClients;
    private final Map<String, Publication> byText;
    private final FaultTimeline timeline;

    OrderCheck(List<ClientHistory> clients, Map<String, Publication> byText, FaultTimeline timeline) {
        this.durableClients = clients.stream()
                .filter(ClientHistory::isDurable)
                .map(ClientHistory::id)
                .collect(Collectors.toSet());
        this.byText = byText;
        this.timeline = timeline;
    }

    Optional<String> violation(ClientHistory subscriber) {
        if (subscriber.isGroupMember()) {
            return Optional.empty();
        }
        Set<String> seen = new HashSet<>();
        Map<Flow, Publication> last = new HashMap<>();
        int session = 0;
        for (Delivery next : subscriber.deliveries()) {
            Connection connection = subscriber.connectionOf(next);
            if (connection.session() != session) {
                // a new session may get messages that are still on their way to its node
                session = connection.session();
                last.clear();
                // with Session Present it may be the same session, which may repeat a QoS 1 message
                if (!connection.sessionPresent()) {
                    seen.clear();
                }
            }
            Message message = next.message();
            Publication sent = byText.get(message.text());
            if (sent != null && message.qos() > 0 && message.kind() == Kind.ORDINARY && seen.add(message.text())) {
                for (Flow flow : flowsOf(sent, subscriber, next)) {
                    Publication before = last.put(flow, sent);
                    if (before != null
                            && before.sequence() > sent.sequence()
                            && !isRewound(subscriber, next, sent, before)) {
                        return Optional.of("order: " + subscriber.id() + " got '" + message.text() + "' after '"
                                + before.message().text() + "'");
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** A message that a full queue has dropped may come again from a replica that took it for in flight, or from its publisher. */
    private boolean mayReturnAfterDrop(Publication sent, ClientHistory subscriber, Delivery delivery) {
        return !subscriber.isClean()
                && timeline.hasReportedDrop(
                        subscriber, subscriber.connectionOf(delivery).session(), sent)
                && (delivery.dup() || sent.is(Flag.RETRANSMITTED));
    }

    /** QoS 1 does not wait for a drop to be replicated. A replica that lacks the drop sends the message, and then the newer one again. */
    private boolean isRewound(ClientHistory subscriber, Delivery late, Publication sent, Publication newer) {
        List<Delivery> all = subscriber.deliveries();
        return !subscriber.isClean()
                && timeline.hasReportedDrop(
                        subscriber, subscriber.connectionOf(late).session(), sent)
                && all.subList(all.indexOf(late), all.size()).stream()
                        .anyMatch(each ->
                                each.message().text().equals(newer.message().text()));
    }

    private List<Flow> flowsOf(Publication sent, ClientHistory subscriber, Delivery delivery) {
        // a new primary retransmits what may have been sent, although its predecessor may have skipped it as expired
        if (delivery.dup() && sent.mayExpire()) {
            return List.of();
        }
        if (mayReturnAfterDrop(sent, subscriber, delivery)) {
            return List.of();
        }
        // if the first transmission may have reached nobody, a retransmission is a new message
        boolean spansConnections = subscriber.isDurable()
                && durableClients.contains(sent.publisher())
                && !sent.is(Flag.REFUSED)
                && !sent.is(Flag.POSSIBLY_REFUSED)
                && !sent.mayExpire()
                && subscriber.subscriptions().stream().anyMatch(each -> HistoryChecker.covers(each, sent, timeline));
        return Stream.concat(
                        spansConnections ? Stream.of(Flow.ofSession(sent)) : Stream.empty(),
                        sent.is(Flag.RETRANSMITTED) ? Stream.empty() : Stream.of(Flow.ofConnection(sent)))
                .toList();
    }
}
