package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.cluster.TestNet;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.plugin.TestHooks;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;

/** Single cases of what {@link ClusterFaultsTest} meets by chance, or not at all: a publisher at node 1, a subscriber at node 2. */
class ClusterPromisesTest {
    private final TestBrokers brokers = new TestBrokers(3);
    private final TestNet net = brokers.net;
    private final TestClient publisher = new TestClient("publisher");
    private final TestClient subscriber = new TestClient("subscriber");

    @BeforeEach
    void begin() {
        connect(publisher, 1);
        connect(subscriber, 2);
        subscriber.subscribe("t", QoS.EXACTLY_ONCE).join();
        net.settle();
    }

    @AfterEach
    void close() {
        brokers.close();
    }

    private boolean connect(TestClient client, long node) {
        return brokers.connect(client, node, 0).orTimeout(1, TimeUnit.MINUTES).join();
    }

    private ClientRecord inState(String clientId) {
        return brokers.broker(1).cluster().stateMachine().client(clientId);
    }

    private void leaveWaiting(String text) {
        subscriber.lose(true);
        until("the subscriber has left", () -> !inState("subscriber").isOnline());
        publisher.publish("t", text, QoS.EXACTLY_ONCE);
        until("it is acknowledged", publisher::isQuiet);
    }

    private void expect(String... texts) {
        until("all have come", () -> subscriber.taken().size() >= texts.length && subscriber.isQuiet());
        assertThat(subscriber.taken()).containsExactly(texts);
    }

    @Test
    void onlyMessagesForCleanSessionsAreAcknowledgedWhileTheirNodeIsSilent() {
        TestClient clean = TestClient.clean("clean");
        TestClient other = new TestClient("other");
        connect(clean, 2);
        connect(other, 1);
        clean.subscribe("c", QoS.AT_LEAST_ONCE).join();
        net.settle();
        net.mute(1, 2);

        publisher.publish("t", "kept", QoS.AT_LEAST_ONCE);
        other.publish("c", "not kept", QoS.AT_LEAST_ONCE);
        until("the node is suspected", other::isQuiet);
        assertThat(publisher.acknowledged()).isEmpty();

        net.mend(1, 2);
        expect("kept");
        until("it is acknowledged", publisher::isQuiet);
    }

    @Test
    void theLastNodeThatEndsKeepsWhatOnlyItHas() {
        leaveWaiting("waits");
        for (long node = 1; node <= 3; node++) {
            brokers.shutDown(node).join();
            brokers.kill(List.of(node));
        }
        List.of(3L, 2L, 1L).forEach(brokers::start);

        assertThat(connect(subscriber, 1)).isTrue();
        expect("waits");
    }

    @Test
    void aNodeThatHasJustLeftBeginsNoSecondSession() {
        leaveWaiting("waits");
        net.leave(3, false);

        assertThatThrownBy(() -> connect(subscriber, 3)).hasMessageContaining("SERVER_UNAVAILABLE");
        assertThat(connect(new TestClient("newcomer"), 3)).isFalse();

        brokers.join(3);
        assertThat(connect(subscriber, 3)).isTrue();
        expect("waits");
    }

    @Test
    void aDelayedMessageComesOnceHoweverManyHaveOvertakenIt() {
        DelayedMessages delayed = brokers.broker(1).delayed();
        delayed.add(TestClient.message("t", "second", QoS.EXACTLY_ONCE, 5000), 0, null);
        delayed.add(TestClient.message("t", "first", QoS.EXACTLY_ONCE, 1), 0, null);
        // as by the next process of a node that has died too early to drop it
        delayed.add(TestClient.message("t", "first", QoS.EXACTLY_ONCE, 1), 0, null);
        delayed.add(TestClient.message("t", "third", QoS.EXACTLY_ONCE, 5001), 0, null);

        until("the last one has come", () -> subscriber.taken().contains("third"));
        expect("second", "first", "third");
    }

    @Test
    void aDelayedMessageThatItsNodeHasNotWrittenIsTakenByTheNextOne() {
        long other = otherCopyOfPublisher();
        brokers.slowDisk(1, Integer.MAX_VALUE);
        publisher.publish("$delayed/1/t", "late", QoS.EXACTLY_ONCE);
        until("the other copy has the identifier", () -> brokers.hasKept(other, record -> record.hasReceived()));
        brokers.kill(List.of(1L));
        publisher.lose(false);

        connect(publisher, other);
        expect("late");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aDelayedMessageThatIsBroughtAgainWaitsOnce(long node) {
        long other = otherCopyOfPublisher();
        publisher.turnDeaf();
        publisher.publish("$delayed/3600/t", "late", QoS.EXACTLY_ONCE);
        until(
                "the other copy knows that it waits",
                () -> brokers.hasKept(
                        other,
                        record -> record.hasReceived() && record.getReceived().getNumber() == 0));
        publisher.lose(true);

        connect(publisher, node);
        until("it is acknowledged", publisher::isQuiet);
        assertThat(List.of(1L, 2L, 3L))
                .map(each -> brokers.broker(each).delayed().count())
                .containsExactly(1, 0, 0);
    }

    @Test
    void delayedMessagesThatAPlugInHasMadeAnewAreToldApart() {
        TestHooks.intercept(
                brokers.broker(1).hooks(), (client, message) -> new Interception.Replace(message.withNumber(0)));
        publisher.publish("$delayed/0/t", "one", QoS.EXACTLY_ONCE);
        publisher.publish("$delayed/0/t", "two", QoS.EXACTLY_ONCE);

        expect("one", "two");
    }

    private long otherCopyOfPublisher() {
        return inState("publisher").inbox().copies().stream()
                .filter(node -> node != 1)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aWillComesOnceToAClientThatPassesANodeWithAFullDisk() {
        long full = 6
                - inState("subscriber").inbox().copies().stream()
                        .mapToLong(node -> node)
                        .sum();
        brokers.setRoom(full, false);
        connect(subscriber, full);
        publishWill(2);
        awaitWillAt(full);
        connect(subscriber, 2);
        brokers.setRoom(full, true);
        expectWillOnce();
    }

    @Test
    void aWillComesOnceToAClientWhoseNodeIsDeclaredDownUnawares() {
        NodeRef life = net.ref(2);
        net.lag(2);
        net.mute(2, 1);
        net.mute(2, 3);
        publishWill(1);
        awaitWillAt(2);
        net.apply(new Command.NodeDown(life, 1));
        net.heal(2);
        connect(subscriber, 1);
        expectWillOnce();
    }

    private void publishWill(long node) {
        Origin dead = new Origin(Origin.Kind.LASTWILL, node, "dead", null, null);
        new NodeRuntime(brokers.broker(node))
                .publish(new Message(
                        "t",
                        "will#".getBytes(UTF_8),
                        QoS.AT_LEAST_ONCE,
                        false,
                        MessageProperties.NONE,
                        dead,
                        System.currentTimeMillis()));
    }

    private void awaitWillAt(long node) {
        NodeRuntime there = new NodeRuntime(brokers.broker(node));
        until(
                "it is there",
                () -> !subscriber.taken().isEmpty()
                        || there.client("subscriber")
                                        .toCompletableFuture()
                                        .join()
                                        .orElseThrow()
                                        .queueMessages()
                                > 0);
    }

    private void expectWillOnce() {
        net.settle();
        publisher.publish("t", "later", QoS.EXACTLY_ONCE);
        until("the later one has come", () -> subscriber.taken().contains("later"));
        assertThat(subscriber.taken()).containsExactlyInAnyOrder("will", "later");
    }

    @Test
    void aCopyIsFilledByALoopThatSeesTheNewLifeOfItsNodeBeforeItHearsOfTheEndOfTheOldOne() {
        long second = inState("subscriber").inbox().copies().stream()
                .filter(node -> node != 2)
                .findFirst()
                .orElseThrow();
        Session session = brokers.broker(2).registry().get("subscriber");
        CompletableFuture<Void> changed = new CompletableFuture<>();
        CompletableFuture<Void> isBack = new CompletableFuture<>();
        CompletableFuture<Void> kept = new CompletableFuture<>();
        net.lag(2);
        session.loop().execute(() -> {
            session.records().unreleased(1);
            session.records().whenKept(() -> kept.complete(null));
            changed.complete(null);
            isBack.join();
        });
        changed.join();
        try {
            brokers.kill(List.of(second));
            brokers.start(second);
            net.wake(2, () -> {}, false);
            // or the copy would be left out
            net.hold(2);
        } finally {
            isBack.complete(null);
        }

        until("both copies have it", kept::isDone);
        net.goOn(2);
    }

    @Test
    void aRepeatIsNotAcknowledgedWhileTheMessageWaitsForABusyDisk() {
        TestClient witness = TestClient.clean("witness");
        connect(witness, 2);
        witness.subscribe("#", QoS.AT_MOST_ONCE).join();
        Session session = brokers.broker(2).registry().get("subscriber");
        CompletableFuture<Void> kept = new CompletableFuture<>();
        session.loop().execute(() -> session.records().whenKept(() -> kept.complete(null)));
        kept.join();
        brokers.setRoom(2, false);
        session.loop()
                .execute(() ->
                        session.context().delivery().persistence().journal().whenKept(() -> {}));
        net.settle();

        publisher.publish("t", "first", QoS.EXACTLY_ONCE);
        until("it is at the node of the subscriber", () -> witness.taken().contains("first"));
        connect(publisher, 3);
        for (String text : List.of("behind the repeat", "behind its answer")) {
            publisher.publish("other", text, QoS.EXACTLY_ONCE);
            until(text, () -> witness.taken().contains(text));
        }
        net.settle();
        assertThat(publisher.acknowledged()).isEmpty();

        brokers.setRoom(2, true);
        expect("first");
        until("it is acknowledged", publisher::isQuiet);
    }

    @Test
    void nothingIsLostWhenThePlugInThatFollowsAnUpdateAppliesTheLogFromItsBeginning() {
        leaveWaiting("waits");
        NodeRef life = net.ref(2);
        Runnable end = net.update(2);
        publisher.publish("t", "meanwhile", QoS.EXACTLY_ONCE);

        StateMachine machine = brokers.broker(2).cluster().stateMachine();
        machine.leaveBookmark("not taken");
        machine.reset();
        assertThat(machine.takeBookmark()).isEmpty();
        end.run();

        until("it has another life", () -> net.ref(2) != null && !net.ref(2).equals(life));
        assertThat(connect(subscriber, 2)).isTrue();
        expect("waits", "meanwhile");
    }

    @Test
    void aRepeatIsAuthorisedAsAnyMessage() {
        publisher.turnDeaf();
        TestClient witness = new TestClient("witness");
        connect(witness, 1);
        witness.subscribe("allowed", QoS.AT_LEAST_ONCE).join();
        publisher.publish("allowed", "smuggled", QoS.EXACTLY_ONCE);
        until("it is routed", () -> !witness.taken().isEmpty());
        Authorizer rule = (client, action, topic, qos, retain) -> topic.equals("t") ? Verdict.DENY : Verdict.ABSTAIN;
        TestHooks.add(brokers.broker(3).hooks(), rule);

        publisher.changeTopics("t");
        connect(publisher, 3);
        until("it is answered", publisher::isQuiet);
        witness.publish("t", "honest", QoS.EXACTLY_ONCE);

        expect("honest");
    }

    @Test
    void publishersGoOnWhenASessionIsGivenUp() {
        leaveWaiting("waits");
        List<Long> copies = inState("subscriber").inbox().copies();
        long third = 6 - copies.get(0) - copies.get(1);
        List<NodeRef> lives = copies.stream().map(net::ref).toList();
        brokers.kill(copies);
        lives.forEach(life -> net.apply(new Command.NodeDown(life, 1)));
        TestClient late = TestClient.clean("late");
        connect(late, third);
        late.publish("t", "held", QoS.AT_LEAST_ONCE);
        net.settle();
        assertThat(late.acknowledged()).isEmpty();

        new NodeRuntime(brokers.broker(third))
                .giveUp(copies)
                .toCompletableFuture()
                .join();

        until("it is acknowledged", late::isQuiet);
    }

    @Test
    void operatorsSeeForHowLongSessionsHaveHadOneCopy() {
        Cluster cluster = brokers.broker(2).cluster();
        assertThat(cluster.gauges()).containsEntry("cluster.copies.one.seconds", 0L);
        List<NodeRef> lives = List.of(net.ref(1), net.ref(3));
        brokers.kill(List.of(1L, 3L));
        lives.forEach(life -> net.apply(new Command.NodeDown(life, 1)));

        until("the figure grows", () -> cluster.gauges().get("cluster.copies.one.seconds") > 0);
        assertThat(cluster.view().toCompletableFuture().join().figures().get("sessions_with_one_copy_for_seconds"))
                .isPositive();
    }
}
