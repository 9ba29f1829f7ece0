package org.rmqtt.simulator;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.Timeline.Event;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Delivery;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SubscriptionPeriod;

/** Judges a run by what its clients have seen. Each violation begins with its kind and a colon. */
final class History {
    private final List<SimClient> clients;
    private final Timeline timeline;

    /** Messages that must arrive in order. {@code visit} is the publisher's connection, or -1 for all of them. */
    private record Flow(String publisher, int visit, String topic, QoS qos) {
        static Flow ofConnection(Publication sent) {
            return of(sent, sent.visit());
        }

        static Flow of(Publication sent, int visit) {
            return new Flow(
                    sent.publisher().id(),
                    visit,
                    sent.message().topic(),
                    sent.message().qos());
        }
    }

    History(List<SimClient> clients, Timeline timeline) {
        this.clients = clients;
        this.timeline = timeline;
    }

    private static boolean isMember(SimClient client) {
        return client.subscriptions().stream().anyMatch(each -> each.filter().startsWith("$share/"));
    }

    Stream<SimClient> persistentSubscribers() {
        return clients.stream().filter(client -> client.isDurable() && !isMember(client));
    }

    private Stream<Publication> publications() {
        return clients.stream().flatMap(client -> client.publications().stream());
    }

    /** What has still to happen: every client is served, and every acknowledged message and due will has arrived. */
    Optional<String> unfinished() {
        return clients.stream()
                .filter(client -> !client.isQuiet() || client.isBrokerSilent())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> clients.stream()
                        .flatMap(client -> missedBy(client).stream())
                        .findFirst())
                .or(this::missedByGroup)
                .or(new WillCheck(clients, timeline)::missing);
    }

    /** A persistent subscriber that is due a message and has not received it. */
    Optional<SimClient> stillAwaiting(Publication sent) {
        return persistentSubscribers()
                .filter(client -> !client.hasReceived(sent.message().text())
                        && client.subscriptionHistory().stream().anyMatch(period -> covers(period, sent)))
                .findFirst();
    }

    /** Whether a subscription was in force, on all nodes, for all the time in which a message was in flight. */
    private boolean covers(SubscriptionPeriod period, Publication sent) {
        boolean staysSubscribed =
                period.unsubscribeMillis() == NEVER || sent.acknowledgedMillis() < period.unsubscribeMillis();
        if (period.isShared()
                || sent.message().retain()
                || !staysSubscribed
                || sent.sentMillis() <= period.subAckMillis()
                || !period.matches(sent.message().deliveredTopic())) {
            return false;
        }
        // SUBACK does not wait for a node that is unresponsive
        return timeline.isSteady(period.subscribeMillis(), period.subAckMillis())
                || sent.sentMillis() > timeline.settledAfter(period.subAckMillis());
    }

    /** Only a message with a short expiry interval can expire within a run. */
    static boolean mayExpire(Published message) {
        return message.expirySeconds() >= 0 && message.expirySeconds() < Workload.LONG_EXPIRY_SECONDS;
    }

    /** Whether a message has expired before a subscriber can be expected to have received it. */
    private boolean mayHaveExpired(SimClient subscriber, Publication sent) {
        long lifetime = 1000 * sent.message().expirySeconds();
        long firstExpiry = sent.sentMillis() + lifetime;
        // the lifetime begins when a broker accepts the message, which may be from a later transmission
        long expiry = sent.isRetransmitted() ? sent.lastReadMillis() + lifetime : firstExpiry;
        return mayExpire(sent.message())
                && (!timeline.isSteady(sent.sentMillis(), expiry)
                        || subscriber.visits().stream()
                                .noneMatch(visit -> visit.isAccepted()
                                        && visit.connAckMillis() < sent.sentMillis()
                                        && visit.endMillis() > expiry
                                        && !timeline.has(Event.FAILURE, visit.node(), visit.startMillis(), expiry))
                        || subscriber.deliveries().stream()
                                // it was busy with a backlog
                                .anyMatch(each -> each.millis() > firstExpiry - 1000 && each.millis() < expiry + 1000));
    }

    /** A session that still exists gets all messages. One that has ended has got those that precede any it has received. */
    private Optional<String> missedBy(SimClient subscriber) {
        if (subscriber.subscriptionHistory().isEmpty() || isMember(subscriber)) {
            return Optional.empty();
        }
        return publications()
                .filter(sent -> sent.isAcknowledged()
                        && !subscriber.hasReceived(sent.message().text()))
                .filter(sent -> subscriber.subscriptionHistory().stream()
                        .anyMatch(period -> covers(period, sent)
                                && (period.session() == subscriber.session() || hasSuccessor(subscriber, period, sent))
                                && !isExcused(subscriber, period, sent)))
                .findFirst()
                .map(sent -> (subscriber.isClean() ? "lost by clean session: " : "lost: ") + subscriber.id()
                        + " never got '" + sent.message().text() + "'");
    }

    private static boolean hasSuccessor(SimClient subscriber, SubscriptionPeriod period, Publication sent) {
        List<Publication> all = sent.publisher().publications();
        Flow flow = Flow.ofConnection(sent);
        Set<String> successors = all.subList(sent.sequence(), all.size()).stream()
                .filter(later -> !later.isRetransmitted()
                        && subscriber.hasReceived(later.message().text())
                        && Flow.ofConnection(later).equals(flow))
                .map(later -> later.message().text())
                .collect(Collectors.toSet());
        return subscriber.deliveries().stream()
                .anyMatch(each -> successors.contains(each.text())
                        && subscriber.visits().get(each.visit()).session() == period.session());
    }

    private boolean isExcused(SimClient subscriber, SubscriptionPeriod period, Publication sent) {
        if (mayHaveExpired(subscriber, sent)) {
            return true;
        }
        if (!subscriber.isClean()) {
            return false;
        }
        SimClient.Visit visit = subscriber.visits().stream()
                .filter(each -> each.session() == period.session())
                .findFirst()
                .orElseThrow();
        long origin = sent.acknowledgingNode();
        long acknowledged = sent.acknowledgedMillis();
        long settled = timeline.settledAfter(acknowledged);
        // messages for a clean session on an unreachable node are acknowledged from the memory of the publisher's node
        boolean wasBuffered = origin != visit.node() && !timeline.isSteady(sent.sentMillis(), acknowledged);
        // a broker need not deliver buffered messages after an UNSUBSCRIBE, MQTT 5.0 section 3.10.4
        boolean mayBeDiscarded =
                timeline.has(Event.FAILURE, origin, sent.sentMillis(), settled) || period.unsubscribeMillis() < settled;
        return (wasBuffered && mayBeDiscarded)
                || timeline.has(Event.MEMORY_DROP, visit.node(), sent.sentMillis(), visit.endMillis());
    }

    private List<Delivery> deliveriesToGroup() {
        return clients.stream()
                .filter(History::isMember)
                .flatMap(member -> member.deliveries().stream())
                .toList();
    }

    private Optional<String> missedByGroup() {
        if (clients.stream().noneMatch(History::isMember)) {
            return Optional.empty();
        }
        Set<String> received = deliveriesToGroup().stream().map(Delivery::text).collect(Collectors.toSet());
        return clients.stream()
                .flatMap(publisher -> publisher.acknowledged().stream())
                .filter(message ->
                        message.topic().startsWith("t/") && !mayExpire(message) && !received.contains(message.text()))
                .findFirst()
                .map(message -> "lost by group: no member got '" + message.text() + "'");
    }

    /** What must never happen. */
    Optional<String> violation() {
        Map<String, Publication> byText = new HashMap<>();
        publications().forEach(sent -> byText.put(sent.message().text(), sent));
        DeliveryCheck deliveries = new DeliveryCheck(byText, timeline);
        SessionCheck sessions = new SessionCheck(timeline);
        return clients.stream()
                .flatMap(client -> Stream.of(
                        sessions.violation(client),
                        deliveries.violation(client),
                        duplicate(client),
                        disorder(client, byText)))
                .flatMap(Optional::stream)
                .findFirst()
                .or(this::duplicateInGroup)
                .or(new WillCheck(clients, timeline)::violation);
    }

    /** A will with QoS 1 may be retransmitted, with its packet identifier, but not be published twice. */
    private static Optional<String> duplicate(SimClient client) {
        Map<String, Delivery> seen = new HashMap<>();
        for (Delivery next : client.deliveries()) {
            Delivery first = seen.putIfAbsent(next.text() + (client.isClean() ? " @" + next.visit() : ""), next);
            if (first != null && next.qos() == QoS.EXACTLY_ONCE) {
                return Optional.of("duplicate: " + client.id() + " got '" + next.text() + "' twice");
            }
            if (first != null && next.topic().startsWith("will/") && first.packetId() != next.packetId()) {
                return Optional.of("duplicate will: " + client.id() + " got '" + next.text() + "' twice");
            }
        }
        return Optional.empty();
    }

    /** A message that a client had acknowledged when it had so many deliveries, and has received again since. */
    static Optional<String> redelivery(SimClient client, int acknowledged) {
        List<String> received = client.received();
        Set<String> before = new HashSet<>(received.subList(0, acknowledged));
        return client.deliveries().stream()
                .skip(acknowledged)
                // a publisher's repeat of a delayed message may become due only now
                .filter(each -> each.qos() == QoS.EXACTLY_ONCE || !each.topic().startsWith("later/"))
                .filter(each -> !each.topic().startsWith(RetainedCheck.PREFIX))
                .map(Delivery::text)
                .filter(before::contains)
                .findFirst()
                .map(text -> "resurrected: " + client.id() + " got '" + text + "' long after it had acknowledged it");
    }

    private Optional<String> duplicateInGroup() {
        Set<String> seen = new HashSet<>();
        return deliveriesToGroup().stream()
                .filter(each -> each.qos() == QoS.EXACTLY_ONCE && !seen.add(each.text()))
                .findFirst()
                .map(each -> "duplicate in group: two members got '" + each.text() + "'");
    }

    /**
     * The messages of one connection with one QoS, topic for topic, first arrive in the order of their publication. Between two
     * persistent sessions that holds across connections too.
     */
    private Optional<String> disorder(SimClient subscriber, Map<String, Publication> byText) {
        if (isMember(subscriber)) {
            return Optional.empty();
        }
        Set<String> seen = new HashSet<>();
        Map<Flow, Publication> last = new HashMap<>();
        int session = 0;
        for (Delivery next : subscriber.deliveries()) {
            int nextSession = subscriber.visits().get(next.visit()).session();
            if (nextSession != session) {
                // a new session may get messages that are still on their way to its node
                session = nextSession;
                last.clear();
                // with Session Present it may be the same session, which may repeat a QoS 1 message
                if (!subscriber.visits().get(next.visit()).isSessionPresent()) {
                    seen.clear();
                }
            }
            Publication sent = byText.get(next.text());
            if (sent != null
                    && next.qos() != QoS.AT_MOST_ONCE
                    && next.topic().startsWith("t/")
                    && seen.add(next.text())) {
                // a new primary retransmits what may have been sent, although its predecessor may have skipped that as
                // expired
                boolean mayBeSkipped = next.dup() && mayExpire(sent.message());
                for (Flow flow : mayBeSkipped ? List.<Flow>of() : flowsOf(sent, subscriber)) {
                    Publication before = last.put(flow, sent);
                    if (before != null && before.sequence() > sent.sequence()) {
                        return Optional.of("order: " + subscriber.id() + " got '" + next.text() + "' after '"
                                + before.message().text() + "'");
                    }
                }
            }
        }
        return Optional.empty();
    }

    private List<Flow> flowsOf(Publication sent, SimClient subscriber) {
        // if the first transmission may have reached nobody, a retransmission is a new message
        boolean spansConnections = subscriber.isDurable()
                && sent.publisher().isDurable()
                && !sent.isRefused()
                && !sent.mayHaveMissedRefusal()
                && !mayExpire(sent.message())
                && subscriber.subscriptionHistory().stream().anyMatch(period -> covers(period, sent));
        return Stream.concat(
                        spansConnections ? Stream.of(Flow.of(sent, -1)) : Stream.empty(),
                        sent.isRetransmitted() ? Stream.empty() : Stream.of(Flow.ofConnection(sent)))
                .toList();
    }
}
