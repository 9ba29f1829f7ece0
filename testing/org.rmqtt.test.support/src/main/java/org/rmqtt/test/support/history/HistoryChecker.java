package org.rmqtt.test.support.history;

import static org.rmqtt.test.support.history.ClientHistory.NEVER;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/**
 * Checks the histories of clients against the broker's guarantees, both in the simulator and in tests with processes. Each finding
 * begins with its kind and a colon.
 */
public final class HistoryChecker {
    private final List<ClientHistory> clients;
    private final FaultTimeline timeline;
    private final Map<String, Publication> byText = new LinkedHashMap<>();

    /** A checker of all clients of a run. */
    public HistoryChecker(List<ClientHistory> clients, FaultTimeline timeline) {
        this.clients = clients;
        this.timeline = timeline;
        clients.stream()
                .flatMap(client -> client.publications().stream())
                .forEach(sent -> byText.put(sent.message().text(), sent));
    }

    /** What has still to happen: acknowledged messages arrive, and replaced connections are closed. At the end of a run it is a violation. */
    public Stream<String> pending() {
        LossCheck loss = new LossCheck(byText, timeline);
        return Stream.concat(
                clients.stream()
                        .flatMap(client -> Stream.concat(loss.missedBy(client), TakeoverCheck.unclosed(client))),
                loss.missedByGroup(groupMembers()));
    }

    /** What must never happen. */
    public Stream<String> violations() {
        DeliveryCheck deliveries = new DeliveryCheck(byText, timeline);
        OrderCheck order = new OrderCheck(clients, byText, timeline);
        return Stream.concat(
                clients.stream()
                        .flatMap(client -> Stream.of(
                                TakeoverCheck.lostSession(client),
                                TakeoverCheck.staleDelivery(client, byText, timeline),
                                deliveries.violation(client),
                                DuplicateCheck.violation(client),
                                order.violation(client)))
                        .flatMap(Optional::stream),
                DuplicateCheck.violationInGroup(groupMembers(), byText, timeline).stream());
    }

    /** Whether a subscription was in force, on all nodes, for all the time in which a message was in flight. */
    public static boolean covers(Subscription subscription, Publication sent, FaultTimeline timeline) {
        boolean staysSubscribed = subscription.unsubscribeMillis() == NEVER
                || sent.acknowledgedMillis() < subscription.unsubscribeMillis();
        if (subscription.isShared()
                || sent.message().kind() == Kind.RETAINED
                || !staysSubscribed
                || sent.sentMillis() <= subscription.subAckMillis()
                || !subscription.filter().test(sent.message().topic())) {
            return false;
        }
        // SUBACK does not wait for a node that is unresponsive
        return timeline.isSteady(subscription.subscribeMillis(), subscription.subAckMillis())
                || sent.sentMillis() > timeline.settledAfter(subscription.subAckMillis());
    }

    private List<ClientHistory> groupMembers() {
        return clients.stream().filter(ClientHistory::isGroupMember).toList();
    }
}
