package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;

/** What a broadcast cluster does while a node is away, and when it is back. */
class BroadcastTest {
    private final TestMesh mesh = new TestMesh(3);
    private final TestClient publisher = new TestClient("publisher");
    private final TestClient subscriber = new TestClient("subscriber");

    @BeforeEach
    void begin() {
        mesh.connect(publisher, 1);
        mesh.connect(subscriber, 2);
        subscriber.subscribe("t", QoS.EXACTLY_ONCE).join();
    }

    @AfterEach
    void close() {
        mesh.close();
    }

    private void publish(String topic, String text) {
        publisher.publish(topic, text, QoS.EXACTLY_ONCE);
        until("it is acknowledged", publisher::isQuiet);
    }

    private static void expect(TestClient client, String... texts) {
        until("all have come", () -> client.taken().size() >= texts.length);
        assertThat(client.taken()).containsExactly(texts);
    }

    private void cut(long node) {
        mesh.cut(node);
        LongStream.rangeClosed(1, 3).forEach(each -> mesh.awaitNodes(each, each == node ? 1 : 2));
    }

    @Test
    void messagesGoOnlyToNodesThatWantThem() {
        publish("other", "0");
        publish("t", "1");
        expect(subscriber, "1");
        assertThat(mesh.runtime(1).counters()).containsEntry(Counter.FORWARDED.metricName(), 1L);
    }

    @Test
    void aQueueAndItsFiltersOutliveACrashWhileTheOtherNodeIsAway() {
        cut(2);
        publish("t", "1");
        mesh.kill(1);
        mesh.start(1);
        mesh.connect(publisher, 1);
        publish("t", "2");
        mesh.heal(2);
        expect(subscriber, "1", "2");
    }

    @Test
    void whatANodeThatIsAwayHasForAClientFollowsIt() {
        cut(1);
        publish("t", "1");
        assertThat(mesh.connect(subscriber, 3)).isTrue();
        publish("t", "2");
        mesh.heal(1);
        expect(subscriber, "1", "2");
    }

    @Test
    void ofTwoSessionsTheNewerOneStays() {
        cut(2);
        TestClient twin = new TestClient("subscriber");
        assertThat(mesh.connect(twin, 3)).isFalse();
        twin.subscribe("u", QoS.AT_LEAST_ONCE).join();
        mesh.heal(2);
        until("the older one is closed", () -> !subscriber.isConnected());
        publish("t", "for the older one");
        publish("u", "1");
        expect(twin, "1");
    }

    @Test
    void aClientCanBeMadeToWaitForItsSession() {
        mesh.refuseAbsent();
        cut(2);
        publish("t", "1");
        assertThatThrownBy(() -> mesh.connect(subscriber, 3)).hasMessageContaining("SERVER_UNAVAILABLE");
        mesh.heal(2);
        LongStream.rangeClosed(1, 3).forEach(node -> mesh.awaitNodes(node, 3));
        assertThat(mesh.connect(subscriber, 3)).isTrue();
        expect(subscriber, "1");
    }

    @Test
    void aNodeWhosePluginIsBeingRestartedBeginsNoSecondSession() {
        mesh.leave(3);
        assertThatThrownBy(() -> mesh.connect(subscriber, 3)).hasMessageContaining("SERVER_UNAVAILABLE");
        publish("t", "1");
        mesh.join(3);
        assertThat(mesh.connect(subscriber, 3)).isTrue();
        expect(subscriber, "1");
    }

    @Test
    void aGroupIsServedWhereItsMembersAreConnected() {
        TestClient member = new TestClient("member");
        mesh.connect(member, 3);
        subscriber.subscribe("$share/g/work", QoS.AT_LEAST_ONCE).join();
        member.subscribe("$share/g/work", QoS.AT_LEAST_ONCE).join();
        cut(2);
        member.subscribe("behind/the/news", QoS.AT_LEAST_ONCE).join();
        List.of("1", "2", "3").forEach(text -> publish("work", text));
        expect(member, "1", "2", "3");
    }

    @Test
    void aSessionThatHasMovedOutlivesACrashOfItsNewNode() {
        subscriber.turnDeaf();
        publish("t", "1");
        publish("t", "2");
        CompletableFuture<Boolean> unheard;
        synchronized (subscriber) {
            unheard = mesh.brokers.connect(subscriber, 3, 0);
            subscriber.turnDeaf();
        }
        until("it has left", () -> mesh.brokers.broker(2).services().registry().get("subscriber") == null);
        mesh.kill(3);
        mesh.start(3);
        assertThat(unheard).isNotDone();
        assertThat(mesh.connect(subscriber, 3)).isTrue();
        expect(subscriber, "1", "2");
    }
}
