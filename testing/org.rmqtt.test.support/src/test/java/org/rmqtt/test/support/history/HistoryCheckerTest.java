package org.rmqtt.test.support.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.history.ClientHistory.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Flag;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/** Bad histories with what only simulated clients record: retransmissions, refusals, expiry, wills and shared groups. */
class HistoryCheckerTest {
    private static final Message A = new Message(Kind.ORDINARY, "t", "a", 1, 2);
    private static final Message B = new Message(Kind.ORDINARY, "t", "b", 1, 2);
    private static final List<Connection> CONNECTIONS =
            List.of(new Connection(1, 0, false, 0, 1, 50_000), new Connection(2, 0, true, 60_000, 60_001, NEVER));

    private final List<Publication> publications = new ArrayList<>();

    /** Each message is sent on a connection of its own, at 10 ms. */
    private void publish(Message message, long lifetime, Flag... flags) {
        int index = publications.size();
        long acknowledged = Set.of(flags).contains(Flag.REFUSED) ? NEVER : 11;
        publications.add(
                new Publication(message, "pub", index, index, lifetime, 10, 10, acknowledged, 1, Set.of(flags)));
    }

    private static Delivery early(Message message) {
        return new Delivery(message, 0, 1, false, 20);
    }

    private static Delivery late(Message message, int packetId, boolean dup) {
        return new Delivery(message, 1, packetId, dup, 70_000);
    }

    private static ClientHistory subscriber(boolean isShared, Delivery... deliveries) {
        Subscription subscription =
                new Subscription(topic -> topic.startsWith("t"), isShared, 2, 0, 2, 3, NEVER, NEVER, NEVER);
        return new ClientHistory(
                "sub",
                Persistence.DURABLE,
                true,
                0,
                CONNECTIONS,
                List.of(subscription),
                List.of(),
                List.of(deliveries));
    }

    private List<String> findings(Delivery... deliveries) {
        return findingsOf(subscriber(false, deliveries));
    }

    private List<String> findingsOf(ClientHistory... subscribers) {
        List<ClientHistory> clients = new ArrayList<>(List.of(subscribers));
        clients.add(new ClientHistory(
                "pub", Persistence.DURABLE, true, 0, CONNECTIONS, List.of(), publications, List.of()));
        HistoryChecker checker = new HistoryChecker(clients, new InjectedFaults());
        return Stream.concat(checker.pending(), checker.violations())
                .map(finding -> finding.substring(0, finding.indexOf(':')))
                .toList();
    }

    @Test
    void findsMessagesThatWereNotPublishedLikeThat() {
        publish(A, NEVER);

        assertThat(findings(early(A))).isEmpty();
        assertThat(findings(early(A), early(B))).containsExactly("never sent");
        assertThat(findings(early(new Message(Kind.ORDINARY, "u", "a", 1, 2)))).containsExactly("no subscription");
        assertThat(findings(early(new Message(Kind.ORDINARY, "t2", "a", 1, 2)))).containsExactly("altered");
        assertThat(findings(early(new Message(Kind.ORDINARY, "t", "a", 2, 2)))).containsExactly("altered");
        assertThat(findings(early(new Message(Kind.ORDINARY, "t", "a", 1, 1)))).containsExactly("altered");
    }

    @Test
    void aRefusedMessageArrivesOnlyFromAnEarlierTransmission() {
        publish(A, NEVER, Flag.REFUSED);
        publish(B, NEVER, Flag.REFUSED, Flag.RETRANSMITTED);

        assertThat(findings(early(A))).containsExactly("delivered although refused");
        assertThat(findings(early(B))).isEmpty();
    }

    @Test
    void aConnectedSubscriberGetsAMessageBeforeItExpires() {
        publish(A, 5000);

        assertThat(findings()).containsExactly("lost");
        assertThat(findings(late(A, 1, false))).containsExactly("expired");
        assertThat(findings(late(A, 1, true))).isEmpty();
    }

    @Test
    void anExpiredQoS1MessageIsNotRetransmitted() {
        Message message = new Message(Kind.ORDINARY, "t", "q1", 2, 1);
        publish(message, 5000);

        assertThat(findings(early(message), late(message, 1, true))).containsExactly("expired");
    }

    @Test
    void qos2IsExactlyOnceAcrossConnections() {
        publish(A, NEVER);

        assertThat(findings(early(A), late(A, 1, true))).containsExactly("duplicate");
    }

    @Test
    void aWillIsRepeatedOnlyWithItsPacketIdentifier() {
        Message will = new Message(Kind.WILL, "t", "will", 4, 1);

        assertThat(findings(early(will), late(will, 1, true))).isEmpty();
        assertThat(findings(early(will), late(will, 2, false))).containsExactly("duplicate will");
    }

    @Test
    void orderHoldsAcrossTheConnectionsOfAPersistentPublisher() {
        publish(A, NEVER, Flag.RETRANSMITTED);
        publish(B, NEVER);

        assertThat(findings(early(A), early(B))).isEmpty();
        assertThat(findings(early(B), early(A))).containsExactly("order");
    }

    /** After a CONNECT without an answer, a client cannot know whether Session Present means its previous session. */
    @Test
    void aSessionThatMayBeTheSameMayRepeatAQos1Message() {
        Message first = new Message(Kind.ORDINARY, "t", "first", 1, 1);
        Message second = new Message(Kind.ORDINARY, "t", "second", 1, 1);
        for (Message each : List.of(first, second)) {
            publications.add(new Publication(each, "pub", publications.size(), 0, NEVER, 10, 10, 11, 1, Set.of()));
        }
        for (boolean isPresent : List.of(true, false)) {
            ClientHistory subscriber = new ClientHistory(
                    "sub",
                    Persistence.EXPIRING,
                    true,
                    1,
                    List.of(CONNECTIONS.get(0), new Connection(2, 1, isPresent, 60_000, 60_001, NEVER)),
                    subscriber(false).subscriptions(),
                    List.of(),
                    List.of(early(first), late(second, 2, false), late(first, 3, false)));

            assertThat(findingsOf(subscriber)).isEqualTo(isPresent ? List.of() : List.of("order"));
        }
    }

    @Test
    void exactlyOneMemberOfAGroupGetsAMessage() {
        publish(A, NEVER);
        ClientHistory with = subscriber(true, early(A));
        ClientHistory without = subscriber(true);

        assertThat(findingsOf(with, without)).isEmpty();
        assertThat(findingsOf(without, without)).containsExactly("lost by group");
        assertThat(findingsOf(with, with)).containsExactly("duplicate in group");
    }
}
