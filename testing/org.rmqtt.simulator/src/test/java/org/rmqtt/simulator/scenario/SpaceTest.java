package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceOwner.Data;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** The last tenth of each shared store is reserved for small owners. The hoarder uses the last node, and all clients have one address. */
class SpaceTest extends BroadcastScenario {
    private static final int QUOTA = 2 << 20;
    private static final int SIZE = 16 << 10;

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start().network().setSpikes(false);
    }

    private void limitJournals() {
        cluster.nodes().forEach(node -> node.setQuota(QUOTA));
        settle();
    }

    private void limitState() {
        cluster.nodes().forEach(node -> node.broker().memory().state().setPercent(1));
        settle();
        settle();
    }

    private SimClient device(String id, String user) {
        return new SimClient(cluster, id, false)
                .withMqtt5(16)
                .withSessionExpiry(86_400)
                .withUsername(user)
                .withLatency(1000);
    }

    private SimClient publisher(String id, long node) {
        SimClient client = new SimClient(cluster, id, true).withMqtt5(16).withLatency(1000);
        connect(client, node);
        return client;
    }

    private SimClient offline(String id, String filter, long node) {
        SimClient client = device(id, null).withMaxQueued(100_000);
        connect(client, node);
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        client.disconnect();
        settle();
        return client;
    }

    private boolean accepts(SimClient publisher, String topic, boolean retain, int size) {
        int number = publisher.publications().size();
        publisher.publish(new Published(topic, "m" + number, QoS.AT_LEAST_ONCE, retain, size));
        until("the message is answered", publisher::isQuiet);
        return publisher.publications().get(number).isAcknowledged();
    }

    private boolean subscribes(long node, String id, String filter) {
        return !await(runtime(node).subscribe(id, filter, QoS.AT_LEAST_ONCE)).isError();
    }

    private boolean leavesSession(String id, String user, long node) {
        SimClient client = device(id + "x".repeat(2500), user);
        boolean isAccepted = attempt(client, node).isAccepted();
        client.disconnect();
        return isAccepted;
    }

    /** Returns how many were accepted. */
    private static int untilRefused(IntPredicate add) {
        return IntStream.range(0, 20_000).filter(add.negate()).findFirst().orElseThrow();
    }

    private SpaceView view(long node, Store store) {
        settle();
        return await(runtime(node).space()).stream()
                .filter(view -> view.store() == store)
                .findAny()
                .orElseThrow();
    }

    private SpaceOwner onlyLargeOwner(long node, Store store) {
        SpaceView view = view(node, store);
        assertThat(100 * view.used() / view.limit()).isBetween(85L, 97L);
        List<SpaceView.Share> large =
                view.owners().stream().filter(SpaceView.Share::isLarge).toList();
        assertThat(large).hasSize(1);
        return large.get(0).owner();
    }

    private int delete(SpaceOwner owner, boolean offlineOnly) {
        AtomicInteger count = new AtomicInteger();
        for (SimNode node : cluster.nodes()) {
            await(runtime(node.id()).deleteOwned(owner, offlineOnly, count::addAndGet));
            settle();
        }
        return count.get();
    }

    private static String[] acknowledged(SimClient publisher) {
        return publisher.acknowledged().stream().map(Published::text).toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aForgottenSubscriberStopsOnlyItsTopicsAndLosesNothing(int nodes) {
        start(nodes);
        limitJournals();
        SimClient laptop = offline("laptop", "camera", nodes);
        SimClient camera = publisher("camera", 1);
        untilRefused(i -> accepts(camera, "camera", false, SIZE));
        assertThat(onlyLargeOwner(nodes, Store.JOURNAL))
                .isEqualTo(new SpaceOwner(Data.SESSIONS, SpaceOwner.Type.CLIENT, "laptop"));
        assertThat(accepts(camera, "$delayed/1/camera", false, SIZE)).isFalse();

        // many times the reserve passes through it
        SimClient backend = offline("backend", "orders", nodes);
        SimClient till = publisher("till", 1);
        for (int i = 0; i < 50; i++) {
            assertThat(accepts(till, "orders", false, SIZE)).as("order " + i).isTrue();
            connect(backend, nodes);
            settle();
            backend.disconnect();
            settle();
        }

        connect(laptop, nodes);
        expect(laptop, acknowledged(camera));
        assertThat(accepts(camera, "camera", false, SIZE)).isTrue();
    }

    @Test
    void theAlarmBlamesTheDiskAndNoClientWhenAnotherProgramFillsIt() {
        start(1);
        limitJournals();
        offline("laptop", "camera", 1);
        SimClient camera = publisher("camera", 1);
        accepts(camera, "camera", false, SIZE);
        cluster.node(1).disk().limitFreeSpace(SIZE);
        until("the disk is full", cluster.node(1)::isStorageFull);
        view(1, Store.JOURNAL);
        assertThat(BrokerAccess.alarms(broker(1), "space"))
                .singleElement()
                .asString()
                .contains("other files fill the disk of")
                .doesNotContain("laptop");

        cluster.node(1).disk().limitFreeSpace(Long.MAX_VALUE);
        until("the alarm ends", () -> BrokerAccess.alarms(broker(1), "space").isEmpty());
        untilRefused(i -> accepts(camera, "camera", false, SIZE));
        view(1, Store.JOURNAL);
        assertThat(BrokerAccess.alarms(broker(1), "space"))
                .singleElement()
                .asString()
                .contains("laptop")
                .doesNotContain("other files");
    }

    /** Polls once a second, as the alarms do. */
    private List<String> alarmsAfter(int seconds, Runnable eachSecond) {
        for (int i = 0; i < seconds; i++) {
            eachSecond.run();
            BrokerAccess.alarms(broker(1), "space");
            settle();
        }
        return BrokerAccess.alarms(broker(1), "space");
    }

    @Test
    void theAlarmComesAtHalfOfTheJournalAndNamesTheCommandThatEndsIt() {
        start(1);
        limitJournals();
        offline("laptop", "camera", 1);
        SimClient camera = publisher("camera", 1);
        IntStream.range(0, 45).forEach(i -> accepts(camera, "camera", false, SIZE));
        assertThat(alarmsAfter(60, () -> {})).isEmpty();

        IntStream.range(0, 20).forEach(i -> accepts(camera, "camera", false, SIZE));
        assertThat(alarmsAfter(3, () -> {}))
                .singleElement()
                .asString()
                .contains("Largest owners: client \"laptop\"")
                .endsWith("rmqttd shell kick laptop");

        await(runtime(1).kick("laptop"));
        assertThat(alarmsAfter(3, () -> {})).isEmpty();
    }

    @Test
    void theAlarmComesEarlierForABacklogThatKeepsGrowingButNotForTrafficThatIsConsumed() {
        start(1);
        limitJournals();
        SimClient laptop = offline("laptop", "camera", 1);
        connect(laptop, 1);
        SimClient camera = publisher("camera", 1);
        assertThat(alarmsAfter(60, () -> accepts(camera, "camera", false, SIZE / 2)))
                .isEmpty();

        laptop.disconnect();
        assertThat(alarmsAfter(45, () -> accepts(camera, "camera", false, SIZE / 2)))
                .singleElement()
                .asString()
                .containsPattern("At its present growth it is full in [23] min")
                .contains("laptop");
    }

    @Test
    void aLargeQueueStaysClosedAfterARestartUntilItIsDeleted() {
        start(1);
        limitJournals();
        offline("laptop", "camera", 1);
        SimClient camera = publisher("camera", 1);
        untilRefused(i -> accepts(camera, "camera", false, SIZE));
        restart();
        SimClient again = publisher("again", 1);
        assertThat(accepts(again, "camera", false, SIZE)).isFalse();
        assertThat(delete(onlyLargeOwner(1, Store.JOURNAL), true)).isOne();
        assertThat(accepts(again, "camera", false, SIZE)).isTrue();
    }

    private void restart() {
        settle();
        cluster.node(1).kill();
        cluster.node(1).start();
        until("the node is ready", cluster.node(1)::isReady);
        cluster.scheduler().runFor(5000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePeersOfABroadcastClusterRejectOnlyTheTopicsOfALargeQueue(boolean isDeleted) {
        startBroadcast(1);
        cluster.network().setSpikes(false);
        cluster.node(2).setQuota(QUOTA);
        SimClient laptop = offline("laptop", "camera/#", 2);
        offline("backend", "orders", 2);
        SimClient camera = publisher("camera", 1);
        untilRefused(i -> accepts(camera, "camera/door", false, SIZE));
        SpaceOwner owner = onlyLargeOwner(2, Store.JOURNAL);
        SimClient other = publisher("other", 1);
        assertThat(accepts(other, "orders", false, SIZE)).isTrue();
        assertThat(accepts(other, "camera/yard", false, SIZE)).isFalse();

        if (isDeleted) {
            assertThat(delete(owner, true)).isOne();
        } else {
            connect(laptop, 3);
            expect(laptop, acknowledged(camera));
        }
        assertThat(accepts(other, "camera/yard", false, SIZE)).isTrue();
    }

    @Test
    void aFollowerKeepsItsLastTenth() {
        start(2);
        cluster.node(1).setQuota(2 * QUOTA);
        cluster.node(2).setQuota(QUOTA);
        offline("laptop", "camera", 1);
        offline("backend", "orders", 2);
        SimClient publisher = publisher("publisher", 1);
        untilRefused(i -> accepts(publisher, "camera", false, SIZE));
        assertThat(accepts(publisher, "orders", false, SIZE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theSmallQueuesOfAFleetMayFillTheJournal(int nodes) {
        start(nodes);
        limitJournals();
        IntStream.range(0, 20).forEach(i -> offline("device" + i, "cmd/" + i, nodes));
        SimClient backend = publisher("backend", 1);
        untilRefused(i -> accepts(backend, "cmd/" + i % 20, false, SIZE));
        assertThat(cluster.node(nodes).isStorageFull()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWorkerDrainsALargeWorkQueueWhilePublishingToIt(int nodes) {
        new SimQueues(
                create(1, SimCluster.Settings.of(nodes)),
                Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "jobs"));
        cluster.start().network().setSpikes(false);
        limitJournals();
        SimClient source = publisher("source", 1);
        int jobs = untilRefused(i -> accepts(source, "jobs", false, SIZE));
        assertThat(cluster.nodes()).noneMatch(SimNode::isStorageFull);

        SimClient worker =
                new SimClient(cluster, "worker", true).withoutPublishWindow().withLatency(100);
        worker.acknowledgeManually(job -> {
            if (job.payload().length >= SIZE) {
                worker.publish("jobs", SimClient.text(job.payload()) + "+", QoS.AT_LEAST_ONCE);
            }
            acknowledge(worker, job);
        });
        connect(worker, nodes);
        worker.subscribe("$share/$queue:jobs/jobs", QoS.AT_LEAST_ONCE);
        until("all jobs are done", () -> worker.deliveries().size() == 2 * jobs);
    }

    @Test
    void aSharedGroupPassesOverItsLargeMember() {
        start(1);
        limitJournals();
        offline("forgotten", "$share/g/jobs", 1);
        SimClient source = publisher("source", 1);
        untilRefused(i -> accepts(source, "jobs", false, SIZE));
        SimClient fresh = offline("fresh", "$share/g/jobs", 1);
        SimClient later = publisher("later", 1);
        IntStream.range(0, 4)
                .forEach(i -> assertThat(accepts(later, "jobs", false, 100)).isTrue());
        connect(fresh, 1);
        expect(fresh, acknowledged(later));
    }

    @ParameterizedTest
    @CsvSource({"1, sketch", "3, sketch", "1,"})
    void aLargeFleetKeepsItsSessionsButGetsNoNewOnes(int nodes, String user) {
        start(nodes);
        limitState();
        SimClient first = device("first", user);
        connect(first, nodes);
        // on all nodes, since rebalancing would free memory
        int made = untilRefused(i -> leavesSession("a" + i, user, 1 + i % nodes));
        settle();
        made += untilRefused(i -> {
            settle();
            return leavesSession("b" + i, user, nodes);
        });
        SpaceOwner owner = onlyLargeOwner(nodes, Store.STATE);
        assertThat(owner.name()).isEqualTo(user == null ? "127.0.0.1" : user);
        assertThat(view(1, Store.STATE).owners().get(0).owner()).isEqualTo(owner);

        for (int i = 0; i < 4; i++) {
            connect(device("meter" + i, "meter"), nodes);
            assertThat(subscribes(nodes, "meter" + i, "cmd")).isTrue();
        }
        first.disconnect();
        settle();
        assertThat(connect(first, nodes)).isTrue();
        assertThat(untilRefused(i -> subscribes(nodes, "first", "t" + i))).isEqualTo(10);

        assertThat(delete(owner, true)).isEqualTo(made);
        assertThat(first.isConnected()).isTrue();
        connect(device("new", user), nodes);
        assertThat(delete(owner, false)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void oneSessionWithManySubscriptionsDoesNotLockOutItsFleet(int nodes) {
        start(nodes);
        limitState();
        connect(device("gateway", "fleet"), nodes);
        String levels = "/a".repeat(30);
        untilRefused(i -> subscribes(nodes, "gateway", i + levels));
        assertThat(onlyLargeOwner(nodes, Store.STATE).name()).isEqualTo("gateway");
        assertThat(subscribes(nodes, "gateway", 0 + levels)).isTrue();
        connect(device("sensor", "fleet"), nodes);
        assertThat(subscribes(nodes, "sensor", "cmd")).isTrue();
    }

    @Test
    void theIndexOfOneQueueDoesNotFillTheClientState() {
        start(1);
        limitState();
        offline("laptop", "ticks", 1);
        connect(device("gateway", null), 1);
        // leaves a quarter of the memory to the index
        untilRefused(i -> subscribes(1, "gateway", i + "/a".repeat(30))
                && !broker(1).memory().state().fill().isAbove(75));
        SimClient clock = publisher("clock", 1);
        // the index grows with the bytes of a queue, and hardly with its length
        untilRefused(i -> {
            cluster.scheduler().runFor(10);
            return accepts(clock, "ticks", false, SIZE);
        });
        assertThat(broker(1).nodeDelivery().journal().usage().isNearReserve()).isFalse();
        assertThat(view(1, Store.STATE).owners())
                .anyMatch(share -> share.isLarge() && share.owner().name().equals("laptop"));
        offline("backend", "orders", 1);
        assertThat(accepts(clock, "orders", false, 0)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, RETAINED", "3, RETAINED", "1, JOURNAL", "3, JOURNAL"})
    void aLargePublisherUpdatesItsRetainedMessagesButAddsNone(int nodes, Store store) {
        start(nodes);
        limitJournals();
        cluster.nodes().forEach(node -> node.broker().memory().setLimit(512 << 10));
        int size = store == Store.JOURNAL ? SIZE : 10;
        String prefix = "x".repeat(2000) + "/";
        SimClient logger = publisher("logger", nodes);
        int stored = untilRefused(i -> accepts(logger, prefix + i, true, size));
        SpaceOwner owner = onlyLargeOwner(1, store);
        assertThat(owner).isEqualTo(new SpaceOwner(Data.RETAINED, SpaceOwner.Type.CLIENT, "logger"));
        assertThat(accepts(logger, prefix + 0, true, size + 1)).isTrue();
        SimClient sensor = publisher("sensor", 1);
        assertThat(accepts(sensor, "state", true, size) && accepts(sensor, prefix + 1, true, size))
                .isTrue();

        restart();
        assertThat(delete(owner, false)).isEqualTo(stored - 1);
        cluster.nodes()
                .forEach(node -> assertThat(view(node.id(), store).owners())
                        .filteredOn(share -> share.owner().type() == SpaceOwner.Type.CLIENT)
                        .extracting(SpaceView.Share::count)
                        .containsExactly(2L));
    }

    @Test
    void randomClientIdsOwnTheirRetainedMessagesByAddress() {
        start(1);
        limitJournals();
        untilRefused(i -> accepts(publisher("cron" + i, 1), "report/" + i, true, SIZE));
        assertThat(onlyLargeOwner(1, Store.JOURNAL))
                .isEqualTo(new SpaceOwner(Data.RETAINED, SpaceOwner.Type.ADDRESS, "127.0.0.1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void delayedMessagesOfOnePublisherLeaveRoomAndCanBeDeleted(int nodes) {
        start(nodes);
        settle();
        broker(nodes).memory().setLimit(2 << 20);
        SimClient reader = offline("reader", "due", 1);
        SimClient planner = publisher("planner", nodes);
        int delayed = untilRefused(i -> accepts(planner, "$delayed/60/due", false, 4000));
        SpaceOwner owner = onlyLargeOwner(nodes, Store.DELAYED);
        assertThat(accepts(publisher("other", nodes), "$delayed/60/due", false, 4000))
                .isTrue();
        assertThat(delete(owner, false)).isEqualTo(delayed);

        restart();
        connect(reader, 1);
        cluster.scheduler().runFor(60_000);
        expect(reader, "m0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLonePublisherSchedulesExactlyTheMaximumOfDelayedMessages(int nodes) {
        start(nodes);
        settle();
        BrokerAccess.setMaxDelayed(broker(nodes), 100);
        SimClient planner = publisher("planner", nodes);
        assertThat(untilRefused(i -> accepts(planner, "$delayed/3600/due", false, 0)))
                .isEqualTo(100);
    }

    @Test
    void theWillsOfOneUserLeaveRoom() {
        start(1);
        broker(1).memory().setLimit(256 << 10);
        untilRefused(i -> attempt(device(i + "x".repeat(1000), "sketch").withWill(QoS.AT_MOST_ONCE), 1)
                .isAccepted());
        assertThat(onlyLargeOwner(1, Store.WILLS).name()).isEqualTo("sketch");
        connect(device("y".repeat(1100), "meter").withWill(QoS.AT_MOST_ONCE), 1);
    }

    @ParameterizedTest
    @CsvSource({"DROP_OLDEST, 65536, 30", "DROP_OLDEST, 256, 30", "REJECT, 256, 0"})
    void aQueueIsFullAtItsByteLimitInMemoryOrOnDisk(WhenFull policy, long memoryKilobytes, int first) {
        start(1);
        broker(1).memory().setLimit(memoryKilobytes << 10);
        broker(1).registry().setMaxQueueBytes(50 * SIZE);
        broker(1).registry().setWhenFull(policy);
        SimClient laptop = offline("laptop", "camera", 1);
        SimClient camera = publisher("camera", 1);
        IntStream.range(0, 80).forEach(i -> accepts(camera, "camera", false, SIZE));
        assertThat(camera.acknowledged()).hasSize(first + 50);
        connect(laptop, 1);
        expect(laptop, IntStream.range(first, first + 50).mapToObj(i -> "m" + i).toArray(String[]::new));
    }

    @Test
    void aMessageAboveTheByteLimitFitsIntoAnEmptyQueue() {
        start(1);
        broker(1).registry().setMaxQueueBytes(100);
        SimClient device = offline("device", "firmware", 1);
        assertThat(accepts(publisher("backend", 1), "firmware", false, SIZE)).isTrue();
        connect(device, 1);
        expect(device, "m0");
    }
}
