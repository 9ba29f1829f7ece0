package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.core.broker.BrokerAccess.LINGER;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A link on the first node brings a backlog that is larger than the queue of a subscriber on the last node. */
class LinkPacerTest extends ClusterScenario {
    private static final int LIMIT = 20;
    private static final int BACKLOG = 120;
    private static final List<String> ALL =
            IntStream.range(0, BACKLOG).mapToObj(i -> "m" + i).toList();

    private SimClient link;

    private void start(int nodes) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(5), 256 << 20, 1 << 30))
                .start();
        settle();
        cluster.nodes().forEach(node -> BrokerAccess.admitLinks(node.broker()));
        link = new SimClient(cluster, "$link/site", false)
                .withMqtt5(4)
                .withPublishWindow(16)
                .withKeepAlive(30)
                .withLatency(100);
        connect(link, 1);
    }

    private SimClient subscriber(String id, String filter, int workMillis) {
        SimClient client = new SimClient(cluster, id, false)
                .withMaxQueued(LIMIT)
                .withMaxInflight(2)
                .withMessageExpiry(Duration.ZERO)
                .withKeepAlive(0)
                .withLatency(100);
        connect(client, cluster.nodes().size());
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        client.setPace(new Pace(Integer.MAX_VALUE, workMillis));
        return client;
    }

    private void sendBacklog(QoS qos) {
        ALL.forEach(text -> link.publish("t", text, qos));
    }

    private void runUntilReceived(int messages, int workMillis, SimClient... clients) {
        cluster.scheduler()
                .runUntil(
                        () -> List.of(clients).stream()
                                        .mapToInt(client -> client.deliveries().size())
                                        .sum()
                                >= messages,
                        10_000 + 2L * messages * workMillis);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "1, 100, 2", "1, 20000, 1", "3, 1, 2", "3, 30, 1", "3, 1000, 1"})
    void aSlowSubscriberGetsTheWholeBacklogInOrder(int nodes, int workMillis, int qos) {
        start(nodes);
        SimClient slow = subscriber("slow", "t", workMillis);
        sendBacklog(QoS.of(qos));

        runUntilReceived(BACKLOG, workMillis, slow);
        assertThat(slow.received()).isEqualTo(ALL);
        assertThat(link.visits()).hasSize(1);
        assertThat(link.isConnected()).isTrue();
        settle();
        assertThat(BrokerAccess.slowSubscribers(broker(1)).isEmpty()).isTrue();
    }

    @Test
    void aSharedGroupGetsItToo() {
        start(3);
        SimClient one = subscriber("one", "$share/g/t", 100);
        SimClient other = subscriber("other", "$share/g/t", 300);
        sendBacklog(QoS.AT_LEAST_ONCE);

        runUntilReceived(BACKLOG, 300, one, other);
        assertThat(one.deliveries().size() + other.deliveries().size()).isEqualTo(BACKLOG);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSubscriberWithoutProgressStopsSlowingTheLink(int nodes) {
        start(nodes);
        subscriber("stuck", "t", 0).acknowledgeManually(message -> {});
        SimClient other = subscriber("other", "t", 0);
        subscribe(link, "down", QoS.AT_LEAST_ONCE);
        sendBacklog(QoS.AT_LEAST_ONCE);

        cluster.scheduler().runFor(LINGER.toMillis() / 3);
        SimClient office = clean("office", 1);
        ALL.forEach(text -> office.publish("down", text, QoS.AT_LEAST_ONCE));
        cluster.scheduler().runFor(LINGER.toMillis() / 3);
        assertThat(link.received()).as("the other direction").isEqualTo(ALL);
        assertThat(other.received()).hasSizeLessThan(BACKLOG);
        assertThat(link.heartbeats()).isGreaterThan(20);

        cluster.scheduler().runFor(LINGER.toMillis() / 2);
        assertThat(other.received()).isEqualTo(ALL);
    }

    @Test
    void anOfflineSubscriberDelaysNothingAndNoSubscriberDelaysAnOrdinaryPublisher() {
        start(1);
        subscriber("offline", "t", 0).disconnect();
        subscriber("slow", "u", 1000);
        settle();
        SimClient device = clean("device", 1);
        sendBacklog(QoS.AT_LEAST_ONCE);
        ALL.forEach(text -> device.publish("u", text, QoS.AT_LEAST_ONCE));

        cluster.scheduler().runFor(LINGER.toMillis() / 3);
        assertThat(link.acknowledged()).hasSize(BACKLOG);
        assertThat(device.acknowledged()).hasSize(BACKLOG);
    }

    @Test
    void aSubscriberThatOthersFloodStopsSlowingTheLink() {
        start(1);
        subscriber("flooded", "t", 1000);
        SimClient device = clean("device", 1);
        sendBacklog(QoS.AT_LEAST_ONCE);

        for (int i = 0; i < 2 * (LINGER.toSeconds() + 10); i++) {
            device.publish("t", "local" + i, QoS.AT_LEAST_ONCE);
            cluster.scheduler().runFor(500);
        }
        assertThat(link.acknowledged()).hasSize(BACKLOG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "$share/g/t"})
    void theLinkWaitsFromTheCrashOfACleanSubscribersNode(String filter) {
        start(3);
        SimClient lost = new SimClient(cluster, "lost", true);
        connect(lost, 3);
        subscribe(lost, filter, QoS.AT_LEAST_ONCE);
        cluster.node(3).kill();
        until(
                "the node is unresponsive",
                () -> BrokerAccess.silentNodes(broker(1)).contains(3L));

        sendBacklog(QoS.AT_LEAST_ONCE);
        until("the node is down", () -> BrokerAccess.silentNodes(broker(1)).isEmpty());
        SimClient back = new SimClient(cluster, "back", true);
        connect(back, 2);
        subscribe(back, filter, QoS.AT_LEAST_ONCE);
        runUntilReceived(BACKLOG, 0, back);
        assertThat(back.deliveries()).hasSize(BACKLOG);
    }

    @Test
    void aNodeWithoutAQuorumNamesTheNodesThatMayHaveTakenALinkDown() {
        start(3);
        cluster.node(2).kill();
        cluster.node(3).kill();

        cluster.scheduler().runFor(15_000);
        assertThat(await(broker(1).cluster().view()).figures())
                .containsKeys("node_2_unresponsive", "node_3_unresponsive");
    }

    @Test
    void aCrashedNodeWithoutASubscriberOfTheTopicDelaysNothing() {
        start(3);
        cluster.node(3).kill();
        until(
                "the node is unresponsive",
                () -> BrokerAccess.silentNodes(broker(1)).contains(3L));

        sendBacklog(QoS.AT_LEAST_ONCE);
        until("the backlog has crossed", () -> link.acknowledged().size() == BACKLOG);
        assertThat(link.heartbeats()).isZero();
    }

    @Test
    void theWaitEndsWhenTheNodeOfTheSubscriberFails() {
        start(3);
        subscriber("slow", "t", 1000);
        sendBacklog(QoS.AT_LEAST_ONCE);
        until("the link waits", () -> link.heartbeats() > 0);

        cluster.node(3).kill();
        until("the backlog has crossed", () -> link.acknowledged().size() == BACKLOG);
        until(
                "the marker is gone",
                () -> BrokerAccess.slowSubscribers(broker(1)).isEmpty());
    }
}
