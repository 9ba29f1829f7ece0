package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** Node 1 has run alone, and joins a cluster days later. */
class GrowAndShrinkTest extends ClusterScenario {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long WEEK_SECONDS = Duration.ofDays(7).toSeconds();
    private static final String[] TEXTS = {"a", "b", "c"};

    private SimQueues queues;
    private SimClient sleeper;
    private long elapsedMillis;

    private void runAlone(long seed) {
        queues = new SimQueues(
                create(seed, SimCluster.Settings.of(3)),
                Map.of(
                        "queues.0.name",
                        "jobs",
                        "queues.0.topic_filter",
                        "jobs",
                        "queues.0.order_by",
                        "topic",
                        "queues.0.max_deliveries",
                        1));
        cluster.node(1).startStandalone();
        until("node 1 is ready", cluster.node(1)::isReady);
    }

    private void start(long... nodes) {
        for (long node : nodes) {
            cluster.node(node).start();
            cluster.node(node).process().setClockOffset(elapsedMillis);
        }
    }

    private void pass(long millis) {
        elapsedMillis += millis;
        cluster.nodes().stream()
                .map(SimNode::process)
                .filter(Objects::nonNull)
                .forEach(process -> process.suspendUntilOffset(elapsedMillis));
    }

    /** Nodes 2 and 3 have been waiting for a while when node 1 starts with the plug-in. */
    private void grow() {
        terminate(1);
        pass(2 * DAY_MILLIS);
        start(2, 3);
        cluster.scheduler().runFor(15_000);
        start(1);
        until("node 1 has registered", () -> incarnation(1) != null);
    }

    /** The same, but node 1 is no founder, so the others serve clients while it joins. */
    private void joinRunningCluster() {
        terminate(1);
        pass(2 * DAY_MILLIS);
        found(this::start, 2L, 3L);
        cluster.scheduler().runFor(15_000);
        start(1);
        until("node 1 has registered", () -> incarnation(1) != null);
    }

    private boolean isReplicated(long node) {
        ClusterView view = await(runtime(node).cluster());
        return Stream.of("sessions_under_replicated", "sessions_backfilling", "nodes_with_unreplicated_data")
                .allMatch(metric -> view.figures().getOrDefault(metric, 1L) == 0);
    }

    private void awaitReplicated(long node) {
        until(
                "the nodes are members",
                () -> cluster.nodes().stream().allMatch(each -> each.process() == null || each.isHealthy()));
        for (int polls = 0; !isReplicated(node); polls++) {
            assertThat(polls).as("polls until all data is replicated").isLessThan(1200);
            cluster.scheduler().runFor(50);
        }
    }

    private void shrinkToNode3() {
        awaitReplicated(3);
        terminate(1);
        cluster.log().setMembers(2L, 3L);
        awaitReplicated(3);
        terminate(2);
        cluster.log().setMembers(3L);
        awaitReplicated(3);
    }

    private void publishAll(String topic) {
        SimClient client = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(client, 1);
        for (String text : TEXTS) {
            client.publish(new SimClient.Published(topic, text, QoS.EXACTLY_ONCE, false, 0, WEEK_SECONDS));
            until(text + " is acknowledged", client::isQuiet);
        }
        client.disconnect();
    }

    private void retain(long node, String topic, String text) {
        SimClient client = clean("publisher", node);
        client.publish(new SimClient.Published(topic, text, QoS.AT_LEAST_ONCE, true, 0));
        until("the message is acknowledged", client::isQuiet);
        client.disconnect();
    }

    private List<String> retained(long node) {
        return runtime(node).retained("r/#", 0, 10).stream()
                .map(Message::topic)
                .sorted()
                .toList();
    }

    private SimClient subscriber(long node, String filter) {
        SimClient client = clean(filter, node);
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        return client;
    }

    private SimClient worker(long node) {
        return subscriber(node, "$share/$queue:jobs/jobs");
    }

    private void storeEverything() {
        sleeper = new SimClient(cluster, "sleeper", false).withMqtt5(16).withSessionExpiry(WEEK_SECONDS);
        connect(sleeper, 1);
        subscribe(sleeper, "jobs", QoS.EXACTLY_ONCE);
        sleeper.disconnect();
        retain(1, "r/old", "old");
        publishAll("jobs");
        publishAll("$delayed/" + (2 * DAY_MILLIS / 1000 + 110) + "/later");
    }

    private void expectEverything(long node) {
        assertThat(retained(node)).containsExactly("r/old");
        SimClient later = subscriber(node, "later");
        expect(worker(node), TEXTS);
        expect(later, TEXTS);
        assertThat(connect(sleeper, node)).isTrue();
        expect(sleeper, TEXTS);
    }

    @Seeded
    void allDataOutlivesTheFirstNode(long seed) {
        runAlone(seed);
        storeEverything();
        grow();
        shrinkToNode3();
        expectEverything(3);
    }

    /** The cluster has the sessions, but the node's journal does not know that. After the longer outage, other nodes own them. */
    @ParameterizedTest
    @ValueSource(ints = {100, 12_000})
    void aCrashRightAfterTheImportLosesNothing(int outageMillis) {
        runAlone(1);
        storeEverything();
        joinRunningCluster();
        until("the sessions are imported", () -> cluster.log().state().client("sleeper") != null);
        cluster.node(1).losePower();
        cluster.scheduler().runFor(outageMillis);
        SimClient publisher = clean("publisher", 2);
        publisher.publish("jobs", "d", QoS.EXACTLY_ONCE);
        start(1);
        until("the message is acknowledged", publisher::isQuiet);
        shrinkToNode3();
        expect(worker(3), "a", "b", "c", "d");
        connect(sleeper, 3);
        expect(sleeper, "a", "b", "c", "d");
    }

    /** The seed decides the moment, and whether the other nodes lose power too. */
    @ParameterizedTest
    @MethodSource("crashes")
    void aPowerFailureDuringTheJoinLosesNothing(long seed) {
        runAlone(seed);
        storeEverything();
        grow();
        cluster.scheduler().runFor(cluster.scheduler().dice().below(1 << (2 + seed % 11)));
        cluster.node(1).losePower();
        if (seed % 2 == 0) {
            cluster.nodes().forEach(SimNode::losePower);
            start(2, 3);
        }
        cluster.scheduler().runFor(seed % 3 * 12_000);
        start(1);
        shrinkToNode3();
        expectEverything(3);
    }

    static LongStream crashes() {
        return LongStream.range(0, Long.getLong("rmqtt.seeds", 22));
    }

    @Seeded
    void theFirstNodeMayFailOnceAnotherOneReportsThatAllIsReplicated(long seed) {
        runAlone(seed);
        storeEverything();
        terminate(1);
        pass(2 * DAY_MILLIS);
        start(1, 2, 3);
        awaitReplicated(2);
        cluster.node(1).losePower();
        expectEverything(2);
    }

    @Test
    void aNodeThatStopsTooEarlyIsReportedUntilItHasReturned() {
        runAlone(1);
        retain(1, "r/old", "old");
        terminate(1);
        pass(DAY_MILLIS);
        start(1, 2, 3);
        until("node 1 is ready", cluster.node(1)::isReady);
        terminate(1);
        cluster.scheduler().runFor(20_000);
        assertThat(isReplicated(2)).isFalse();
        start(1);
        awaitReplicated(2);
        assertThat(retained(2)).containsExactly("r/old");
    }

    @Seeded
    void newJobsFollowTheOldOnes(long seed) {
        runAlone(seed);
        publishAll("jobs");
        grow();
        awaitReplicated(2);
        publish(clean("publisher", 2), "jobs", "d");
        expect(worker(2), "a", "b", "c", "d");
    }

    /** The cluster has the old queue of node 1, which then starts without the plug-in and creates another one. */
    private void runAloneAgain() {
        runAlone(1);
        publishAll("jobs");
        grow();
        awaitReplicated(2);
        terminate(1);
        cluster.node(1).startStandalone();
        cluster.node(1).process().setClockOffset(elapsedMillis);
        until("node 1 is ready", cluster.node(1)::isReady);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerMemberJoinsOnlyWhenThatDropsNoQueue(boolean restarts) {
        runAloneAgain();
        publish(clean("publisher", 1), "jobs", "d");
        if (restarts) {
            terminate(1);
            start(1);
        } else {
            cluster.node(1).startPlugin();
        }
        cluster.scheduler().runFor(20_000);
        ClusterView waiting = await(runtime(1).cluster());
        expect(worker(2), "a", "b", "c", "d");
        assertThat(waiting.toString()).contains("both have the queues [$rmqtt/feed/1/$queue/jobs]");
        awaitReplicated(2);
    }

    @Test
    void anEmptyQueueOfAFormerMemberDoesNotDelayItsRestart() {
        runAloneAgain();
        terminate(1);
        start(1);
        awaitReplicated(2);
        expect(worker(1), TEXTS);
    }

    @Test
    void aQueueThatLeftWithoutAQuorumDoesNotConflictWithItsOwnReplica() {
        create(1, SimCluster.Settings.of(3)).start();
        FeedSettings settings =
                new FeedSettings("bridge", Set.of("t"), Set.of(), 5, 100, 1000, Duration.ofDays(7), true);
        Feed feed = runtime(1).feed(settings, batch -> {});
        await(feed.ready());
        publishAll("t");
        Runnable heal = cluster.partition(List.of(1L));
        cluster.node(1).stopPlugin();
        cluster.scheduler().runFor(20_000);
        publishAll("t");
        heal.run();
        join(1);
        settle();
        assertThat(feed.queue().messages()).isEqualTo(6);
    }

    @Test
    void deadLettersCanBeRetriedOnTheLastNode() {
        runAlone(1);
        SimClient failing = new SimClient(cluster, "failing", true).withMqtt5(16);
        failing.acknowledgeManually(packet ->
                failing.acknowledge(failing.visits().get(0), packet.packetId(), ReasonCode.UNSPECIFIED_ERROR));
        connect(failing, 1);
        subscribe(failing, "$share/$queue:jobs/jobs", QoS.AT_LEAST_ONCE);
        publishAll("jobs");
        settle();
        assertThat(queues.sum("dead_letters")).isEqualTo(3);
        grow();
        shrinkToNode3();
        until("node 3 has the dead letters", () -> queues.sum("dead_letters") == 3);
        await(queues.all().get(0).retryDeadLetters("jobs", ""));
        expect(worker(3), TEXTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theQueueOfABridgeIsReadAfterItsNodeIsRemoved(boolean onEveryNode) {
        FeedSettings settings =
                new FeedSettings("bridge", Set.of("t"), Set.of(), 5, 100, 1000, Duration.ofDays(7), onEveryNode);
        runAlone(1);
        await(runtime(1).feed(settings, batch -> {}).ready());
        publishAll("t");
        grow();
        shrinkToNode3();
        List<String> read = new ArrayList<>();
        runtime(3).feed(settings, batch -> {
            batch.messages().forEach(message -> read.add(SimClient.text(message.payload())));
            batch.acknowledge();
        });
        until("the queue has ended", () -> cluster.log().state().client("$rmqtt/feed/1/bridge") == null);
        assertThat(read).containsExactly(TEXTS);
    }

    @Seeded
    void aReturningMemberDiscardsOnlyWhatTheClusterHasDeleted(long seed) {
        runAlone(seed);
        retain(1, "r/deleted", "old");
        retain(1, "r/old", "old");
        grow();
        awaitReplicated(2);
        settle();
        cluster.node(1).stopPlugin();
        until("node 1 has left", cluster.node(1)::isReady);
        retain(1, "r/alone", "new");
        retain(2, "r/deleted", "");
        settle();
        cluster.nodes().forEach(SimNode::losePower);
        pass(DAY_MILLIS);
        start(2, 3);
        cluster.scheduler().runFor(25_000);
        start(1);
        awaitReplicated(2);
        assertThat(retained(1)).containsExactly("r/alone", "r/old").isEqualTo(retained(2));
    }

    @Test
    void oldMessagesAreReplicatedWhilePublishersKeepTheDigestsDifferent() {
        runAlone(1);
        retain(1, "r/old", "old");
        joinRunningCluster();
        publishForever(clean("busy", 2));
        awaitReplicated(2);
        assertThat(retained(2)).containsExactly("r/old");
    }

    private void publishForever(SimClient client) {
        client.publish(new SimClient.Published("busy", "m" + cluster.scheduler().now(), QoS.AT_MOST_ONCE, true, 0));
        cluster.scheduler().afterMillis(1, () -> publishForever(client));
    }
}
