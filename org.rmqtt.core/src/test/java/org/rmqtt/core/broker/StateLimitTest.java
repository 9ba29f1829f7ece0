package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.api.mqtt.QoS.EXACTLY_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.core.recovery.MemoryJournal;

/** A node at its memory limit for client state. */
class StateLimitTest {

    private static final long MESSAGE_BYTES = 4 << 20;

    private MemoryJournal journal = new MemoryJournal(Runnable::run);
    private SingleNode node;
    private int starts;

    @BeforeEach
    void start() throws IOException {
        start(MESSAGE_BYTES);
    }

    private void start(long messageBytes) throws IOException {
        SeededEnvironment smallHeap = new SeededEnvironment(++starts) {
            @Override
            public long maxHeapBytes() {
                return 48 << 20;
            }
        };
        node = new SingleNode(smallHeap, journal, messageBytes);
        budget().setPercent(1);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void crash(long messageBytes) throws IOException {
        journal.write();
        journal = journal.crash();
        node.close();
        start(messageBytes);
    }

    private StateBudget budget() {
        return node.broker.memory().state();
    }

    /** The broker does so only once a second, and the index counts towards the limit. */
    private void measureIndex() {
        CompletableFuture.runAsync(node.broker.stateMeter()::sample, node.broker.systemLoop())
                .join();
    }

    private void delete(String clientId) {
        assertThat(node.broker.runtime().kick(clientId).toCompletableFuture().join())
                .isTrue();
    }

    /** Connects clients until one is refused. */
    private List<String> fillWithSessions() {
        List<String> accepted = new ArrayList<>();
        assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(i -> {
                    node.connect(new TestClient("device" + i));
                    accepted.add("device" + i);
                }))
                .isInstanceOf(CompletionException.class)
                .hasMessageContaining(ReasonCode.QUOTA_EXCEEDED.toString());
        return accepted;
    }

    @Test
    void refusesNewSessionsAndRecoversWhenEmptied() {
        List<String> accepted = fillWithSessions();

        assertThat(budget().used()).isBetween(budget().limit() * 9 / 10, budget().limit() * 21 / 20);
        until("the alarm is raised", () -> node.broker.stateMeter().alarm().isPresent());
        until(
                "an alarm names the owner",
                () -> node.broker.spaceAlarms().conditions().stream()
                        .anyMatch(alarm ->
                                alarm.subject().equals("state") && alarm.text().contains("Largest owners: address")));
        node.resume(accepted.get(0));

        accepted.forEach(this::delete);
        until(
                "nothing is charged",
                () -> budget().used() - node.broker.stateMeter().index() == 0);
        until("the alarm is cleared", () -> node.broker.stateMeter().alarm().isEmpty());
        assertThat(node.connect(new TestClient("new"))).isFalse();
    }

    @Test
    void refusesNewSubscriptionsButGrantsExistingOnesAlsoAfterARestart() throws IOException {
        TestClient client = new TestClient("gateway");
        node.connect(client);
        int granted = 0;
        while (granted < 5000
                && !client.trySubscribe("site/" + granted + "/set").isError()) {
            granted++;
            measureIndex();
        }
        assertThat(granted).isBetween(100, 1000);
        long weight = budget().replicated();

        crash(MESSAGE_BYTES);
        assertThat(budget().replicated()).isEqualTo(weight);
        TestClient resumed = node.resume("gateway");
        measureIndex();
        assertThat(resumed.trySubscribe("a/b/c/d/e/f/g/h/".repeat(8))).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        assertThat(node.broker
                        .runtime()
                        .subscribe("gateway", "a/".repeat(64), AT_LEAST_ONCE)
                        .toCompletableFuture()
                        .join())
                .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        for (int i = 0; i < granted; i++) {
            assertThat(resumed.trySubscribe("site/" + i + "/set").isError()).isFalse();
        }
    }

    @Test
    void everyKindOfSubscriptionAndWillGivesItsWeightBack() {
        for (String id : List.of("a", "b")) {
            TestClient client = new TestClient(id).withWill("will", "gone", AT_LEAST_ONCE);
            node.connect(client);
            for (String filter :
                    List.of("common/#", "own/" + id + "/+", "$share/g/common/#", "$share/g/" + id, "\u4e2d")) {
                assertThat(client.trySubscribe(filter).isError()).isFalse();
            }
        }
        assertThat(budget().replicated()).isGreaterThan(2 * 1500);

        delete("a");
        delete("b");
        until(
                "nothing is charged",
                () -> budget().used() - node.broker.stateMeter().index() == 0);
    }

    @Test
    void aFullIndexRefusesMessagesUntilQueuesAreDrained() {
        List<String> ids = IntStream.range(0, 20).mapToObj(i -> "offline" + i).toList();
        for (String id : ids) {
            TestClient client = new TestClient(id);
            node.connect(client);
            client.subscribe("t", AT_LEAST_ONCE).join();
            client.lose(true);
            until("it is offline", () -> !node.isOnline(id));
        }
        TestClient publisher = TestClient.cleanV5("publisher");
        node.connect(publisher);
        for (int i = 0; i < 900 && !node.broker.nodeDelivery().journal().isUnwritable(); i++) {
            publish(publisher, "t", "early" + i);
            measureIndex();
        }
        assertThat(node.broker.nodeDelivery().journal().isUnwritable()).isTrue();
        publish(publisher, "t", "refused");
        List<String> acknowledged = publisher.acknowledged();
        assertThat(acknowledged).doesNotContain("refused");

        TestClient reader = node.resume(ids.get(0));
        until("the queue is drained", () -> reader.taken().equals(acknowledged));
        ids.forEach(this::delete);
        until("the index has room", node.broker.nodeDelivery().journal()::hasRoom);
        publish(publisher, "t", "accepted");
        assertThat(publisher.acknowledged()).endsWith("accepted");
    }

    private static void publish(TestClient publisher, String topic, String text) {
        assertThat(publisher.publish(topic, text, AT_LEAST_ONCE)).isTrue();
        until("PUBACK has arrived", publisher::isQuiet);
    }

    @Test
    void inFlightWindowsThatExceedTheMemoryStayInTheJournalAndArriveOnce() throws IOException {
        List<TestClient> readers = IntStream.range(0, 10)
                .mapToObj(i -> new TestClient("reader" + i))
                .toList();
        List<String> texts =
                IntStream.range(0, 8).mapToObj(i -> i + "x".repeat(20_000)).toList();
        TestClient publisher = new TestClient("publisher");
        node.connect(publisher);
        for (int i = 0; i < readers.size(); i++) {
            node.connect(readers.get(i));
            readers.get(i).subscribe("t" + i, EXACTLY_ONCE).join();
            readers.get(i).turnDeaf();
            for (String text : texts) {
                assertThat(publisher.publish("t" + i, text, EXACTLY_ONCE)).isTrue();
                until("PUBCOMP has arrived", publisher::isQuiet);
            }
        }
        readers.forEach(reader -> reader.lose(false));

        long smaller = 1_000_000;
        crash(smaller);
        assertThat(node.broker.memory().used()).isLessThan(smaller * 3 / 4);
        for (TestClient reader : readers) {
            assertThat(node.connect(reader)).isTrue();
            until("all have arrived", () -> reader.taken().size() >= texts.size() && reader.isQuiet());
            assertThat(reader.taken().equals(texts))
                    .as("each message once, in order")
                    .isTrue();
        }
    }

    @Test
    void theSmallestNodeOfABroadcastClusterSetsTheLimit() {
        try (TestMesh mesh = new TestMesh(2)) {
            StateBudget small = mesh.brokers.broker(2).memory().state();
            StateBudget large = mesh.brokers.broker(1).memory().state();
            TestClient existing = new TestClient("existing");
            mesh.connect(existing, 1);
            small.setPercent(0);
            until("node 1 knows the limit", () -> large.limit() < large.used());

            assertThatThrownBy(() -> mesh.connect(new TestClient("new"), 1))
                    .hasMessageContaining(ReasonCode.QUOTA_EXCEEDED.toString());
            assertThat(mesh.connect(existing, 1)).isTrue();
            assertThat(existing.trySubscribe("t")).isEqualTo(ReasonCode.QUOTA_EXCEEDED);

            small.setPercent(StateBudget.DEFAULT_PERCENT);
            until("node 1 knows the new limit", () -> large.limit() > 2 * large.used());
            assertThat(existing.trySubscribe("t").isError()).isFalse();
        }
    }
}
