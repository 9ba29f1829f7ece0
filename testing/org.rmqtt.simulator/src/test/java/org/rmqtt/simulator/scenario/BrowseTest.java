package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.broker.MessagePage.Item;
import org.rmqtt.api.broker.MessagePage.State;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimQueues;
import org.rmqtt.state.InnerIds;

/** Browsing lists what a client gets later, wherever the messages are, and changes nothing. */
class BrowseTest extends ClusterScenario {

    private static final String DEVICE = "device";
    private static final int WINDOW = 4;
    private static final long PLENTY = 64 << 20;
    private static final long SCARCE = 400_000;
    private static final int BYTES = 4000;

    private final List<String> published = new ArrayList<>();
    private final Deque<Publish> unacknowledged = new ArrayDeque<>();
    private SimClient publisher;

    private void start(long seed, int nodes, long memoryBytes, Limits limits) {
        SimCluster.Settings usual = SimCluster.Settings.of(nodes);
        create(
                        seed,
                        new SimCluster.Settings(
                                nodes,
                                usual.downTimeout(),
                                memoryBytes,
                                usual.journalBytes(),
                                ReplicaPolicy.DEFAULT,
                                limits))
                .start();
        connectPublisher();
    }

    private void start(long memoryBytes) {
        start(1, 1, memoryBytes, Limits.STANDARD);
    }

    private void connectPublisher() {
        publisher = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(publisher, 1);
    }

    /** It acknowledges only in {@link #consume}. */
    private SimClient consumer(String id, boolean isClean, String filter) {
        SimClient client = new SimClient(cluster, id, isClean).withMqtt5(WINDOW);
        client.acknowledgeManually(unacknowledged::add);
        connect(client, 1);
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        return client;
    }

    private SimClient offline(String id) {
        SimClient client = persistent(id, 1);
        subscribe(client, "t", QoS.EXACTLY_ONCE);
        client.disconnect();
        settle();
        return client;
    }

    private void publish(int count, QoS qos, int bytes) {
        for (int i = 0; i < count; i++) {
            published.add("m" + published.size() + ".");
            publisher.publish(new Published("t", published.get(published.size() - 1), qos, false, bytes));
            until("it is acknowledged", publisher::isQuiet);
        }
    }

    private void consume(SimClient client, int count) {
        for (int i = 0; i < count && !unacknowledged.isEmpty(); i++) {
            acknowledge(client, unacknowledged.remove());
        }
    }

    private MessagePage page(long node, String id, String cursor, int limit) {
        return await(runtime(node).browse(id, cursor, limit)).orElseThrow();
    }

    private List<Item> all(long node, String id) {
        MessagePage page = page(node, id, "", 7);
        List<Item> items = new ArrayList<>(page.items());
        while (page.next().isPresent()) {
            page = page(node, id, page.next().get(), 7);
            items.addAll(page.items());
        }
        return items;
    }

    private static List<String> texts(List<Item> items) {
        return items.stream()
                .map(item -> SimClient.text(item.message().orElseThrow().payload()))
                .toList();
    }

    private int inMemory(String id) {
        return QueuedPayloads.inMemory(broker(1).registry().get(id));
    }

    /** Pages are requested while acknowledgements, reads from the journal and new messages are in progress. */
    @ParameterizedTest
    @CsvSource({
        "1, true, false",
        "2, false, false",
        "3, false, true",
        "4, false, true",
        "5, false, true",
        "6, false, true"
    })
    void pagingDuringConsumptionNeitherRepeatsNorSkips(long seed, boolean isClean, boolean evicts) {
        Random random = new Random(seed);
        start(seed, 1, evicts ? SCARCE : PLENTY, Limits.STANDARD);
        SimClient device = consumer(DEVICE, isClean, "t");
        Runnable publishOne = () -> publish(1, random.nextInt(4) == 0 ? QoS.AT_MOST_ONCE : QoS.AT_LEAST_ONCE, BYTES);
        IntStream.range(0, 300).forEach(i -> publishOne.run());
        settle();
        assertThat(inMemory(DEVICE) < 100).isEqualTo(evicts);

        List<String> listed = new ArrayList<>();
        List<List<String>> snapshots = new ArrayList<>();
        String cursor = "";
        while (!unacknowledged.isEmpty()) {
            consume(device, random.nextInt(WINDOW + 1));
            cluster.scheduler().runFor(random.nextInt(4));
            MessagePage page = page(1, DEVICE, cursor, 1 + random.nextInt(random.nextBoolean() ? 4 : 40));
            listed.addAll(texts(page.items()));
            cursor = page.next().orElse("");
            if (cursor.isEmpty() || random.nextInt(3) == 0) {
                settle();
                // what is still there, up to the last one listed, has been listed once and in order
                List<String> left = texts(all(1, DEVICE));
                int end = cursor.isEmpty() ? left.size() : left.indexOf(listed.get(listed.size() - 1)) + 1;
                assertThat(listed).doesNotHaveDuplicates();
                assertThat(listed.stream().filter(left::contains)).containsExactlyElementsOf(left.subList(0, end));
                if (published.size() == 400) {
                    snapshots.add(left);
                }
            }
            if (cursor.isEmpty()) {
                listed.clear();
            }
            if (published.size() < 400) {
                publishOne.run();
            }
            settle();
        }
        assertThat(all(1, DEVICE)).isEmpty();
        assertThat(snapshots)
                .isNotEmpty()
                .allSatisfy(left -> assertThat(left)
                        .isEqualTo(device.received().stream()
                                .filter(left::contains)
                                .toList()));
        assertThat(snapshots.get(0))
                .endsWith(device.received().get(device.received().size() - 1));
    }

    @Test
    void aSharedBacklogInTheJournalIsListedAndStaysThereAlsoAfterARestart() {
        start(SCARCE);
        SimClient device = offline(DEVICE);
        offline("other");
        publish(200, QoS.AT_LEAST_ONCE, BYTES);
        settle();
        int resident = inMemory(DEVICE);
        assertThat(resident).isLessThan(100);

        assertThat(texts(all(1, DEVICE))).isEqualTo(published);
        assertThat(inMemory(DEVICE)).isEqualTo(resident);
        String cursor = page(1, DEVICE, "", 1).next().orElseThrow();
        assertThatThrownBy(() -> page(1, "other", cursor, 1)).hasMessageContaining("the cursor has expired");

        cluster.node(1).losePower();
        cluster.start();
        assertThatThrownBy(() -> page(1, DEVICE, cursor, 1)).hasMessageContaining("the cursor has expired");
        connectPublisher();
        publish(10, QoS.AT_LEAST_ONCE, BYTES);
        assertThat(texts(all(1, DEVICE))).isEqualTo(published);
        connect(device, 1);
        expect(device, published.toArray(String[]::new));
    }

    @Test
    void aBacklogThatIsStillBeingCopiedIsNotSkipped() {
        Limits usual = Limits.STANDARD;
        start(1, 3, PLENTY, new Limits(usual.segmentBytes(), usual.frameItems(), usual.windowFrames(), 2048));
        SimClient device = offline(DEVICE);
        publish(150, QoS.AT_LEAST_ONCE, 2 * BYTES);
        settle();
        long bystander = cluster.log().state().client(DEVICE).inbox().copies().contains(2L) ? 3 : 2;
        device.acknowledgeManually(unacknowledged::add);
        connect(device, bystander);

        assertThatThrownBy(() -> all(bystander, DEVICE)).hasMessageContaining("still being copied");
        settle();
        cluster.scheduler()
                .runUntil(() -> !cluster.log().state().client(DEVICE).inbox().isBackfilling(), 600_000);
        assertThat(texts(all(bystander, DEVICE))).isEqualTo(published);
        assertThat(await(runtime(1).browse(DEVICE, "", 1))).isEmpty();
    }

    @Test
    void eachStateOfAnExchangeIsShown() {
        start(PLENTY);
        SimClient device = new SimClient(cluster, DEVICE, false).withMqtt5(2);
        device.withholdPubComp(true);
        device.acknowledgeManually(unacknowledged::add);
        connect(device, 1);
        subscribe(device, "t", QoS.EXACTLY_ONCE);
        publish(1, QoS.EXACTLY_ONCE, 0);
        publish(2, QoS.AT_LEAST_ONCE, 0);
        settle();
        device.setPace(Pace.STALLED);
        device.publish("u", "own", QoS.EXACTLY_ONCE);
        settle();

        assertThat(all(1, DEVICE))
                .extracting(Item::state)
                .containsExactly(State.AWAITING_PUBREL, State.AWAITING_PUBCOMP, State.IN_FLIGHT, State.QUEUED);
    }

    @Test
    void anExpiredMessageIsListedAndNotDropped() {
        start(PLENTY);
        offline(DEVICE);
        publisher.publish(new Published("t", "old", QoS.AT_LEAST_ONCE, false, 0, 1));
        cluster.scheduler().runFor(2000);

        Item item = all(1, DEVICE).get(0);
        assertThat(item.expiresMillis()).isEqualTo(item.message().orElseThrow().createdMillis() + 1000);
        assertThat(texts(all(1, DEVICE))).containsExactly("old");
    }

    @Test
    void aPageIsBoundedInBytes() {
        start(PLENTY);
        offline(DEVICE);
        publish(5, QoS.AT_LEAST_ONCE, MessagePage.MAX_BYTES / 3);

        assertThat(page(1, DEVICE, "", 100).items()).hasSize(3);
        assertThat(texts(all(1, DEVICE))).isEqualTo(published);
        assertThatThrownBy(() -> page(1, DEVICE, "1-2", 1)).hasCauseInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void leasesAreListedOnceAndKeepTheirDeliveryCount() {
        SimQueues queues = new SimQueues(
                create(1, SimCluster.Settings.of(1)), Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "t"));
        cluster.start();
        settle();
        connectPublisher();
        String queue = InnerIds.feed(1, InnerIds.WORK_QUEUE + "jobs");
        SimClient worker = consumer("worker", true, "$share/$queue:jobs/t");
        publish(100, QoS.AT_LEAST_ONCE, 0);
        settle();

        assertThat(texts(all(1, "worker"))).isEqualTo(published.subList(0, WINDOW));
        List<Item> items = all(1, queue);
        assertThat(texts(items)).isEqualTo(published);
        assertThat(items).extracting(Item::state).startsWith(State.LEASED).endsWith(State.QUEUED);
        assertThat(queues.sum("delivered")).isEqualTo(WINDOW);

        // the leases return to the head of the queue
        String cursor = page(1, queue, "", 2).next().orElseThrow();
        acknowledge(worker, unacknowledged.removeLast());
        settle();
        queues.stop(cluster.node(1));
        settle();
        published.remove(WINDOW - 1);
        assertThat(texts(page(1, queue, cursor, 100).items())).isEqualTo(published.subList(2, published.size()));
    }
}
