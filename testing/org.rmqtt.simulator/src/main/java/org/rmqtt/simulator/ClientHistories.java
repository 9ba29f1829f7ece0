package org.rmqtt.simulator;

import static org.rmqtt.test.support.history.ClientHistory.NEVER;

import java.util.EnumSet;
import java.util.Set;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SubscriptionPeriod;
import org.rmqtt.test.support.history.ClientHistory;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Flag;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/** Converts what a client of the {@link Workload} has recorded to a {@link ClientHistory}. */
final class ClientHistories {
    private ClientHistories() {}

    static ClientHistory of(SimClient client) {
        return new ClientHistory(
                client.id(),
                client.isClean() ? Persistence.CLEAN : client.isDurable() ? Persistence.DURABLE : Persistence.EXPIRING,
                true,
                client.session(),
                client.visits().stream().map(ClientHistories::connection).toList(),
                client.subscriptionHistory().stream()
                        .map(ClientHistories::subscription)
                        .toList(),
                client.publications().stream().map(ClientHistories::publication).toList(),
                client.deliveries().stream().map(ClientHistories::delivery).toList());
    }

    private static Connection connection(SimClient.Visit visit) {
        return new Connection(
                visit.node(),
                visit.session(),
                visit.isSessionPresent(),
                visit.startMillis(),
                visit.isAccepted() ? visit.connAckMillis() : NEVER,
                visit.endMillis());
    }

    static Subscription subscription(SubscriptionPeriod period) {
        return new Subscription(
                period::matches,
                period.isShared(),
                period.qos().value(),
                period.session(),
                period.subscribeMillis(),
                period.subAckMillis(),
                period.unsubscribeMillis(),
                period.unsubAckMillis(),
                period.sessionGoneMillis());
    }

    static ClientHistory.Publication publication(Publication sent) {
        Published message = sent.message();
        String topic = message.deliveredTopic();
        return new ClientHistory.Publication(
                new Message(
                        kindOf(topic),
                        topic,
                        message.text(),
                        message.length(),
                        message.qos().value()),
                sent.publisher().id(),
                sent.sequence(),
                sent.visit(),
                History.mayExpire(message) ? 1000 * message.expirySeconds() : NEVER,
                sent.sentMillis(),
                sent.lastReadMillis(),
                sent.acknowledgedMillis(),
                sent.acknowledgingNode(),
                flagsOf(sent));
    }

    private static Set<Flag> flagsOf(Publication sent) {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        if (sent.isRetransmitted()) {
            flags.add(Flag.RETRANSMITTED);
        }
        if (sent.isRefused()) {
            flags.add(Flag.REFUSED);
        }
        if (sent.mayHaveMissedRefusal()) {
            flags.add(Flag.POSSIBLY_REFUSED);
        }
        return flags;
    }

    private static Delivery delivery(SimClient.Delivery got) {
        Message message = new Message(
                kindOf(got.topic()),
                got.topic(),
                got.text(),
                got.length(),
                got.qos().value());
        return new Delivery(message, got.visit(), got.packetId(), got.dup(), got.millis());
    }

    private static Kind kindOf(String topic) {
        if (topic.startsWith(RetainedCheck.PREFIX)) {
            return Kind.RETAINED;
        }
        if (topic.startsWith("will/")) {
            return Kind.WILL;
        }
        return topic.startsWith("later/") ? Kind.DELAYED : Kind.ORDINARY;
    }
}
