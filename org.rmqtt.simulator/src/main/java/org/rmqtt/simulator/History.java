package org.rmqtt.simulator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Delivery;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimClient.Visit;

/** Judges a run by what its clients have seen. Each violation begins with its kind and a colon. */
final class History {
    private final List<SimClient> clients;

    History(List<SimClient> clients) {
        this.clients = clients;
    }

    private static boolean isMember(SimClient client) {
        return client.subscriptions().stream().anyMatch(each -> each.filter().startsWith("$share/"));
    }

    private static boolean wants(SimClient client, String topic) {
        String due = topic.startsWith("$delayed/") ? topic.split("/", 3)[2] : topic;
        return client.subscriptions().stream().anyMatch(each -> Topics.matches(each.filter(), due));
    }

    Stream<SimClient> persistentSubscribers() {
        return clients.stream().filter(client -> !client.isClean() && !isMember(client));
    }

    /** What has still to happen: every client is served, and every acknowledged message and due will has arrived. */
    Optional<String> unfinished() {
        return clients.stream()
                .filter(client -> !client.isQuiet() || client.isBrokerSilent())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> persistentSubscribers()
                        .flatMap(client -> missedBy(client).stream())
                        .findFirst())
                .or(this::missedByGroup);
    }

    /** A persistent subscriber that is due a message and has not received it. */
    Optional<SimClient> stillAwaiting(Published message) {
        return persistentSubscribers()
                .filter(client -> wants(client, message.topic()) && !client.hasReceived(message.text()))
                .findFirst();
    }

    private Optional<String> missedBy(SimClient subscriber) {
        for (SimClient publisher : clients) {
            for (Published message : publisher.acknowledged()) {
                if (!subscriber.hasReceived(message.text()) && wants(subscriber, message.topic())) {
                    return Optional.of("lost: " + subscriber.id() + " never got '" + message.text() + "'");
                }
            }
            // the last connection is still open
            for (int i = 0;
                    publisher.hasWill()
                            && wants(subscriber, "will/x")
                            && i < publisher.visits().size() - 1;
                    i++) {
                Visit visit = publisher.visits().get(i);
                if (visit.isAccepted()
                        && !visit.isGraceful()
                        && !visit.metFullStorage()
                        && !subscriber.hasReceived(publisher.willText(i))) {
                    return Optional.of("lost will: " + subscriber.id() + " never got '" + publisher.willText(i) + "'");
                }
            }
        }
        return Optional.empty();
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
                .filter(message -> message.topic().startsWith("t/") && !received.contains(message.text()))
                .findFirst()
                .map(message -> "lost by group: no member got '" + message.text() + "'");
    }

    /** What must never happen. */
    Optional<String> violation() {
        return clients.stream()
                .flatMap(client -> Stream.of(lostSession(client), duplicate(client), disorder(client)))
                .flatMap(Optional::stream)
                .findFirst()
                .or(this::duplicateInGroup);
    }

    private static Optional<String> lostSession(SimClient client) {
        boolean isLost = !client.isClean()
                && client.visits().stream()
                        .filter(Visit::isAccepted)
                        .skip(1)
                        .anyMatch(visit -> !visit.isSessionPresent());
        return isLost ? Optional.of("lost session: " + client.id() + " got Session Present 0") : Optional.empty();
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

    /** The messages of one persistent publisher with one QoS, topic for topic, first arrive in the order of their publication. */
    private Optional<String> disorder(SimClient subscriber) {
        if (subscriber.isClean() || isMember(subscriber)) {
            return Optional.empty();
        }
        Set<String> persistent = clients.stream()
                .filter(client -> !client.isClean())
                .map(SimClient::id)
                .collect(Collectors.toSet());
        Set<String> seen = new HashSet<>();
        Map<String, Integer> last = new HashMap<>();
        for (Delivery next : subscriber.deliveries()) {
            String[] words = next.text().split(" ");
            if (next.qos() != QoS.AT_MOST_ONCE
                    && persistent.contains(words[0])
                    && !next.topic().startsWith("later/")
                    && seen.add(next.text())) {
                int number = Integer.parseInt(words[2].replace(".", ""));
                Integer before = last.put(words[0] + words[1] + next.topic(), number);
                if (before != null && before > number) {
                    return Optional.of("order: " + subscriber.id() + " got '" + next.text() + "' after " + before);
                }
            }
        }
        return Optional.empty();
    }
}
