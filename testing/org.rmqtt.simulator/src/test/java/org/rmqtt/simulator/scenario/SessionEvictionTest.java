package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimQueues;
import org.rmqtt.state.InnerIds;

/** Web pages leave sessions behind, which a full store evicts. */
class SessionEvictionTest extends ClusterScenario {
    private static final int QUOTA = 2 << 20;
    private static final int SIZE = 16 << 10;
    private static final Duration AGE = Duration.ofSeconds(20);

    private SimClient sensor;

    private void start(int nodes, Duration age) {
        new SimQueues(
                create(1, SimCluster.Settings.of(nodes)),
                Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "jobs"));
        cluster.start().network().setSpikes(false);
        cluster.nodes().forEach(node -> {
            node.setQuota(QUOTA);
            BrokerAccess.setEvictionAge(node.broker(), age);
        });
        settle();
        sensor = new SimClient(cluster, "sensor", true).withMqtt5(16);
        connect(sensor, 1);
    }

    private SimClient subscriber(String id, String filter, long node) {
        SimClient client = new SimClient(cluster, id, false).withMqtt5(16).withSessionExpiry(86_400);
        connect(client, node);
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        return client;
    }

    private boolean accepts(String topic) {
        int number = sensor.publications().size();
        sensor.publish(new Published(topic, "m" + number, QoS.AT_LEAST_ONCE, false, SIZE));
        until("the message is answered", sensor::isQuiet);
        settle();
        return sensor.publications().get(number).isAcknowledged();
    }

    /** One page a second leaves a session, which gets a message. Returns the number of the first page whose message is refused. */
    private int loadPages(int pages, boolean isOneTopic) {
        for (int i = 0; i < pages; i++) {
            String topic = isOneTopic ? "t" : "t/" + i;
            subscriber("page" + i, topic, 1).disconnect();
            if (!accepts(topic)) {
                return i;
            }
        }
        return pages;
    }

    private boolean exists(String clientId) {
        return await(broker(1).cluster().read(state -> state.client(clientId) != null));
    }

    private List<DropView.Cause> drops(String clientId) {
        return cluster.nodes().stream()
                .flatMap(node -> await(runtime(node.id()).drops(clientId)).stream())
                .flatMap(view -> view.causes().stream())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void theOldestSessionsMakeRoomBeforeAPublisherIsRefused(int nodes, boolean isOneTopic) {
        start(nodes, AGE);
        assertThat(loadPages(200, isOneTopic)).isEqualTo(200);

        List<Integer> remaining =
                IntStream.range(0, 200).filter(i -> exists("page" + i)).boxed().toList();
        assertThat(remaining).hasSizeBetween(70, 180).doesNotContain(0).containsSubsequence(130, 199);
        IntStream.range(0, 200)
                .filter(i -> !remaining.contains(i))
                .forEach(i -> assertThat(drops("page" + i)).singleElement().satisfies(cause -> {
                    assertThat(cause.reason()).isEqualTo("session evicted");
                    assertThat(cause.count()).isPositive();
                }));
    }

    @Test
    void sessionsWhoseMessagesAreAllInFlightAreEvictedToo() {
        start(1, AGE);
        for (int i = 0; i < 150; i++) {
            SimClient page = subscriber("page" + i, "t/" + i, 1);
            page.acknowledgeManually(message -> {});
            assertThat(accepts("t/" + i)).as("message %d", i).isTrue();
            page.disconnect();
        }
        assertThat(drops("page0")).extracting(DropView.Cause::reason).containsExactly("session evicted");
    }

    @Test
    void aFullFollowerEvictsTheSessionsOfItsPrimary() {
        start(2, AGE);
        cluster.node(1).setQuota(10 * QUOTA);
        assertThat(loadPages(200, false)).isEqualTo(200);
        assertThat(drops("page0")).extracting(DropView.Cause::reason).containsExactly("session evicted");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3600})
    void nothingIsEvictedByDefaultOrBeforeItsTime(int seconds) {
        start(1, Duration.ofSeconds(seconds));
        assertThat(loadPages(200, false)).isLessThan(200);
        cluster.scheduler().runFor(60_000);
        assertThat(exists("page0")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void connectedClientsLinksAndWorkQueuesAreSpared(int nodes) {
        start(nodes, AGE);
        BrokerAccess.admitLinks(broker(1));
        accepts("jobs");
        SimClient connected = subscriber("connected", "commands", 1);
        subscriber("$link/site", "commands", 1).disconnect();
        subscriber("idle", "nothing", 1).disconnect();
        loadPages(200, false);

        assertThat(exists("page0")).isFalse();
        assertThat(exists("idle")).isTrue();
        assertThat(connected.isConnected()).isTrue();
        assertThat(exists("$link/site")).isTrue();
        assertThat(drops(InnerIds.feed(0, InnerIds.WORK_QUEUE + "jobs"))).isEmpty();
        SimClient worker = clean("worker", 1);
        worker.subscribe("$share/$queue:jobs/jobs", QoS.AT_LEAST_ONCE);
        expect(worker, "m0");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true", "3, false"})
    void oneLargeOwnerIsStoppedOrEvictedInsteadOfTheSmallSessions(int nodes, boolean isConnected) {
        start(nodes, AGE);
        for (int i = 0; i < 6; i++) {
            subscriber("device" + i, "commands/" + i, 1 + i % nodes).disconnect();
            accepts("commands/" + i);
        }
        SimClient large = subscriber("large", "images", nodes);
        large.acknowledgeManually(message -> {});
        if (!isConnected) {
            large.disconnect();
        }

        assertThat(IntStream.range(0, 150).allMatch(i -> accepts("images"))).isEqualTo(!isConnected);
        cluster.scheduler().runFor(30_000);
        assertThat(exists("large")).isEqualTo(isConnected);
        assertThat(IntStream.range(0, 6)).allMatch(i -> exists("device" + i));
    }

    @Test
    void clientsHaveTimeToReturnAfterAnOutage() {
        start(1, Duration.ZERO);
        loadPages(200, false);
        terminate(1);
        cluster.scheduler().runFor(10 * AGE.toMillis());
        cluster.start();
        BrokerAccess.setEvictionAge(broker(1), AGE);

        cluster.scheduler().runFor(AGE.toMillis() / 2);
        assertThat(exists("page0")).isTrue();
        until("the oldest session is evicted", () -> !drops("page0").isEmpty());
    }

    @Test
    void aDiskThatAnotherProgramFillsEvictsNothing() {
        start(1, AGE);
        loadPages(3, false);
        cluster.node(1).disk().limitFreeSpace(SIZE);
        until("the disk is full", cluster.node(1)::isStorageFull);
        cluster.scheduler().runFor(3 * AGE.toMillis());
        assertThat(exists("page0")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void fullMemoryForClientStateMakesRoomForNewSessions(int nodes) {
        start(nodes, AGE);
        cluster.nodes().forEach(node -> {
            node.setQuota(100 * QUOTA);
            node.broker().memory().state().setPercent(1);
        });
        String padding = "x".repeat(2500);
        for (int i = 0; i < 5000 && (i == 0 || exists(0 + padding)); i++) {
            subscriber(i + padding, "t", 1 + i % nodes).disconnect();
            cluster.scheduler().runFor(200);
        }
        assertThat(drops(0 + padding)).extracting(DropView.Cause::reason).containsExactly("session evicted");
    }
}
