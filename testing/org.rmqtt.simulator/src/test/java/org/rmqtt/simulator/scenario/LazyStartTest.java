package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A start leaves queued messages on the disk although there is memory, and reads them when they are needed. */
class LazyStartTest extends ClusterScenario {
    private static final int QUEUE = 5;
    private static final int EXPIRY_SECONDS = 600;
    private static final String[] TEXTS =
            IntStream.range(0, QUEUE).mapToObj(i -> "m" + i).toArray(String[]::new);

    /** Lowers the preload of a start to 4 to 32 KB. */
    private static final int BATCH_DIVISOR = 1024;

    private final List<SimClient> devices = new ArrayList<>();

    private void create() {
        SimCluster.Settings usual = SimCluster.Settings.of(1);
        Limits standard = Limits.STANDARD;
        Limits limits =
                new Limits(standard.segmentBytes(), standard.frameItems(), standard.windowFrames(), BATCH_DIVISOR);
        create(
                1,
                new SimCluster.Settings(
                        1, usual.downTimeout(), 64 << 20, usual.journalBytes(), ReplicaPolicy.DEFAULT, limits));
    }

    /** Fills the queues of devices, which may have the messages in flight, and restarts their node. */
    private void fillAndRestart(int count, boolean areInFlight, boolean sharePayloads) {
        cluster.start();
        for (int i = 0; i < count; i++) {
            SimClient device = new SimClient(cluster, "d" + i, false)
                    .withMqtt5(QUEUE)
                    .withSessionExpiry(EXPIRY_SECONDS)
                    .withMaxQueued(QUEUE);
            connect(device, 1);
            subscribe(device, sharePayloads ? "all" : device.id(), QoS.EXACTLY_ONCE);
            if (areInFlight) {
                device.setPace(Pace.STALLED);
            } else {
                device.disconnect();
            }
            devices.add(device);
        }
        settle();
        SimClient publisher = clean("publisher", 1);
        for (String topic : sharePayloads
                ? List.of("all")
                : devices.stream().map(SimClient::id).toList()) {
            for (String text : TEXTS) {
                publish(publisher, topic, text);
            }
        }
        cluster.node(1).kill();
        devices.forEach(SimClient::close);
        cluster.start();
        settle();
    }

    /** Returns the last device, whose messages are behind the preload. */
    private SimClient startLazily() {
        create();
        fillAndRestart(20, false, false);
        SimClient last = devices.get(devices.size() - 1);
        assertThat(inMemory(last)).isZero();
        return last;
    }

    private Feed openPaused(int maxMessages) {
        FeedSettings settings =
                new FeedSettings("f", Set.of("t"), Set.of(), 1, maxMessages, 100_000, Duration.ofDays(1), false);
        Feed feed = runtime(1).feed(settings, batch -> {});
        feed.setPaused(true);
        await(feed.ready());
        settle();
        return feed;
    }

    private void publishKilobytes(int count) {
        SimClient publisher = clean("publisher", 1);
        for (int i = 0; i < count; i++) {
            publish(publisher, "t", "x".repeat(999));
        }
        settle();
    }

    /** Restarts a node with a feed of 100 messages, each of 1,000 bytes with its topic. The first is in flight, and outside the limits. */
    private void fillFeedAndRestart() {
        create();
        cluster.start();
        openPaused(1000);
        publishKilobytes(100);
        cluster.node(1).kill();
        cluster.start();
    }

    @Test
    void theUnreadMessagesOfAFeedCountTowardsItsSize() {
        fillFeedAndRestart();
        Feed feed = openPaused(1000);
        assertThat(feed.queue().messages()).isEqualTo(100);
        assertThat(feed.queue().bytes()).isEqualTo(100_000);

        publishKilobytes(10);

        assertThat(feed.queue().dropped()).isEqualTo(9);
        assertThat(feed.queue().bytes()).isEqualTo(101_000);
    }

    @Test
    void aLoweredLimitOfAFeedAppliesToItsBacklog() {
        fillFeedAndRestart();

        assertThat(openPaused(30).queue().messages()).isEqualTo(1 + 30);
    }

    private int inMemory(SimClient device) {
        return QueuedPayloads.inMemory(broker(1).registry().get(device.id()));
    }

    private void expectAll() {
        for (SimClient device : devices) {
            device.setPace(Pace.UNLIMITED);
            assertThat(connect(device, 1)).isTrue();
        }
        devices.forEach(device -> expect(device, TEXTS));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void everyMessageArrivesOnce(boolean areInFlight, boolean sharePayloads) {
        create();
        fillAndRestart(70, areInFlight, sharePayloads);

        assertThat(devices.stream().mapToInt(this::inMemory).sum()).isLessThan(devices.size());
        expectAll();
    }

    @Test
    void aFullQueueDropsItsOldestMessageAndRecordsTheTopic() {
        SimClient device = startLazily();

        publish(clean("publisher", 1), device.id(), "new");
        settle();

        assertDropped(device, 1);
        connect(device, 1);
        expect(device, "m1", "m2", "m3", "m4", "new");
    }

    @Test
    void anExpiredSessionRecordsItsCountAndTheTopic() {
        SimClient device = startLazily();

        cluster.scheduler().runFor(EXPIRY_SECONDS * 1000L);

        assertDropped(device, QUEUE);
    }

    private void assertDropped(SimClient device, int count) {
        DropView drops = await(runtime(1).drops(device.id())).orElseThrow();
        assertThat(drops.causes())
                .singleElement()
                .satisfies(cause -> assertThat(cause.count()).isEqualTo(count));
        assertThat(drops.lastTopic()).isEqualTo(device.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unloadingOrUpdatingTheStorageLosesNothing(boolean isUnloaded) {
        create();
        fillAndRestart(150, false, false);

        if (isUnloaded) {
            cluster.node(1).stopStorage();
            until("the storage is unloaded", () -> !cluster.node(1).hasJournal());
        } else {
            cluster.node(1).updateStorage(100);
        }
        settle();

        expectAll();
    }

    @Test
    void queuesAreLoadedFromARemoteStorageBecauseThatMayLoseThem() {
        create();
        SimNode node = cluster.node(1);
        AtomicReference<MemoryJournal> remote = new AtomicReference<>(new MemoryJournal());
        node.useJournal(() -> {
            Map<Long, byte[]> records = remote.get().kept();
            Executor thread = node.process().newThread("journal");
            remote.set(records.isEmpty() ? new MemoryJournal(thread) : MemoryJournal.of(records, thread));
            return remote.get();
        });
        fillAndRestart(20, false, false);

        assertThat(devices).allSatisfy(device -> assertThat(inMemory(device)).isEqualTo(QUEUE));
    }
}
