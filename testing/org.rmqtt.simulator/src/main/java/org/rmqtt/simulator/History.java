package org.rmqtt.simulator;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Delivery;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SubscriptionPeriod;
import org.rmqtt.test.support.history.HistoryChecker;

/** Applies the {@link HistoryChecker} to a run, and the checks that need to see the brokers too. Each violation begins with its kind and a colon. */
final class History {
    private final List<SimClient> clients;
    private final Timeline timeline;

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

    private HistoryChecker checker() {
        return new HistoryChecker(clients.stream().map(ClientHistories::of).toList(), timeline);
    }

    /** What has still to happen: every client is served, and every acknowledged message and due will has arrived. */
    Optional<String> unfinished() {
        return clients.stream()
                .filter(client -> !client.isQuiet() || client.isBrokerSilent())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> checker().pending().findFirst())
                .or(new WillCheck(clients, timeline)::missing);
    }

    /** A persistent subscriber that is due a message and has not received it. */
    Optional<SimClient> stillAwaiting(Publication sent) {
        return persistentSubscribers()
                .filter(client -> !client.hasReceived(sent.message().text())
                        && client.subscriptionHistory().stream().anyMatch(period -> covers(period, sent)))
                .filter(client -> !timeline.mayHaveOverflowed(client.id(), ClientHistories.publication(sent)))
                .findFirst();
    }

    private boolean covers(SubscriptionPeriod period, Publication sent) {
        return HistoryChecker.covers(ClientHistories.subscription(period), ClientHistories.publication(sent), timeline);
    }

    /** Only a message with a short expiry interval can expire within a run. */
    static boolean mayExpire(Published message) {
        return message.expirySeconds() >= 0 && message.expirySeconds() < Workload.LONG_EXPIRY_SECONDS;
    }

    /** What must never happen. */
    Optional<String> violation() {
        return clients.stream()
                .map(new SessionCheck(timeline)::violation)
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> checker().violations().findFirst())
                .or(new WillCheck(clients, timeline)::violation);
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
}
