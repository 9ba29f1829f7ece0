package org.rmqtt.test.support.history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Flag;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/** Finds acknowledged messages that a subscriber has not received. */
final class LossCheck {
    private final Map<String, Publication> byText;
    private final FaultTimeline timeline;

    private record SessionFlow(int session, Flow flow) {}

    LossCheck(Map<String, Publication> byText, FaultTimeline timeline) {
        this.byText = byText;
        this.timeline = timeline;
    }

    /** A session that still exists gets all messages. One that has ended has got those that precede any it has received. */
    Stream<String> missedBy(ClientHistory subscriber) {
        if (subscriber.subscriptions().isEmpty() || subscriber.isGroupMember()) {
            return Stream.empty();
        }
        Map<SessionFlow, Integer> highest = highestSequences(subscriber);
        return notReceivedBy(List.of(subscriber))
                .filter(sent -> subscriber.subscriptions().stream()
                        .filter(each -> HistoryChecker.covers(each, sent, timeline))
                        .filter(each -> each.session() == subscriber.session()
                                || sent.sequence()
                                        < highest.getOrDefault(
                                                new SessionFlow(each.session(), Flow.ofConnection(sent)), -1))
                        .anyMatch(each -> !isExcused(subscriber, each, sent)))
                .map(sent -> (subscriber.isClean() ? "lost by clean session: " : "lost: ") + subscriber.id()
                        + " never got " + describe(sent));
    }

    /** The members must have persistent sessions, and stay subscribed. */
    Stream<String> missedByGroup(List<ClientHistory> members) {
        return notReceivedBy(members)
                .filter(sent -> !sent.mayExpire()
                        && members.stream()
                                .flatMap(member -> member.subscriptions().stream())
                                .anyMatch(each -> each.subAckMillis() <= sent.sentMillis()
                                        && each.filter().test(sent.message().topic())))
                .filter(sent ->
                        members.stream().noneMatch(member -> timeline.hasReportedDrop(member, member.session(), sent)))
                .map(sent -> "lost by group: no member got " + describe(sent));
    }

    private static String describe(Publication sent) {
        return "'%s', which node %d acknowledged at %d ms"
                .formatted(sent.message().text(), sent.acknowledgingNode(), sent.acknowledgedMillis());
    }

    private Stream<Publication> notReceivedBy(List<ClientHistory> subscribers) {
        Set<String> received = subscribers.stream()
                .flatMap(subscriber -> subscriber.deliveries().stream())
                .map(delivery -> delivery.message().text())
                .collect(Collectors.toSet());
        return byText.values().stream()
                .filter(sent -> sent.isAcknowledged()
                        && !received.contains(sent.message().text()));
    }

    private Map<SessionFlow, Integer> highestSequences(ClientHistory subscriber) {
        Map<SessionFlow, Integer> highest = new HashMap<>();
        for (Delivery delivery : subscriber.deliveries()) {
            Publication sent = byText.get(delivery.message().text());
            if (sent != null && sent.message().kind() == Kind.ORDINARY && !sent.is(Flag.RETRANSMITTED)) {
                int session = subscriber.connectionOf(delivery).session();
                highest.merge(new SessionFlow(session, Flow.ofConnection(sent)), sent.sequence(), Math::max);
            }
        }
        return highest;
    }

    private boolean isExcused(ClientHistory subscriber, Subscription subscription, Publication sent) {
        return (sent.mayExpire() && mayHaveExpired(subscriber, sent))
                || timeline.hasReportedDrop(subscriber, subscription.session(), sent)
                || (subscriber.isClean() && wasDiscardedFromBuffer(subscriber, subscription, sent));
    }

    /** Whether a message has expired before a subscriber can be expected to have received it. */
    private boolean mayHaveExpired(ClientHistory subscriber, Publication sent) {
        long firstExpiry = sent.sentMillis() + sent.lifetimeMillis();
        // the lifetime begins when a broker accepts the message, which may be from a later transmission
        long expiry = sent.is(Flag.RETRANSMITTED) ? sent.lastReadMillis() + sent.lifetimeMillis() : firstExpiry;
        return !timeline.isSteady(sent.sentMillis(), expiry)
                || timeline.wasSlow(subscriber, sent.sentMillis(), expiry)
                || subscriber.connections().stream()
                        .noneMatch(each -> each.acceptedMillis() < sent.sentMillis()
                                && each.endMillis() > expiry
                                && !timeline.hasFailed(each.node(), each.startMillis(), expiry))
                || subscriber.deliveries().stream()
                        // it was busy with a backlog
                        .anyMatch(each -> each.millis() > firstExpiry - 1000 && each.millis() < expiry + 1000);
    }

    /** Messages for a clean session on an unreachable node are acknowledged from the memory of the publisher's node. */
    private boolean wasDiscardedFromBuffer(ClientHistory subscriber, Subscription subscription, Publication sent) {
        Connection connection = subscriber.firstConnectionOf(subscription.session());
        long origin = sent.acknowledgingNode();
        long settled = timeline.settledAfter(sent.acknowledgedMillis());
        return origin != connection.node()
                && !timeline.isSteady(sent.sentMillis(), sent.acknowledgedMillis())
                // a broker need not deliver buffered messages after an UNSUBSCRIBE, MQTT 5.0 section 3.10.4
                && (timeline.hasFailed(origin, sent.sentMillis(), settled)
                        || subscription.unsubscribeMillis() < settled);
    }
}
