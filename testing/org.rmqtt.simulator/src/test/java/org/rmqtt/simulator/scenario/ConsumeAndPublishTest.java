package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** An MQTT 3 worker publishes its results and then acknowledges its job, while a queue or the disk is full. */
class ConsumeAndPublishTest extends ClusterScenario {
    private static final int LIMIT = 20;

    /** So large that 16 use up a reserve. */
    private static final int LARGE = DrainReserve.MAX_BYTES / 16;

    private static final int PARTS = 4;

    private SimQueues queues;

    /** The queues "a" and "b" are short, and "long" is not. */
    private void start(int nodes) {
        Map<String, Object> properties = new TreeMap<>();
        List<String> names = List.of("a", "b", "long");
        for (int i = 0; i < names.size(); i++) {
            properties.put("queues." + i + ".name", names.get(i));
            properties.put("queues." + i + ".topic_filter", names.get(i));
            properties.put("queues." + i + ".max_messages", i < 2 ? LIMIT : 100_000);
        }
        queues = new SimQueues(
                create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(5), 256 << 20, 1 << 30)), properties);
        cluster.start();
        settle();
    }

    /** Returns how many of 200 messages are accepted. */
    private int fill(String topic, int size) {
        SimClient source = new SimClient(cluster, "source", true).withMqtt5(16).withLatency(100);
        connect(source, 1);
        for (int i = 0; i < 200 && source.acknowledged().size() == i; i++) {
            source.publish(new Published(topic, topic + i, QoS.AT_LEAST_ONCE, false, size));
            until("the message is answered", source::isQuiet);
        }
        return source.acknowledged().size();
    }

    private static String filterOf(String queue) {
        return "$share/$queue:" + queue + "/" + queue;
    }

    /** A result is the text of its job and a plus sign. Jobs that have so many of those have no result. */
    private SimClient worker(String id, String target, int generations, int size) {
        SimClient worker =
                new SimClient(cluster, id, false).withoutPublishWindow().withLatency(100);
        worker.acknowledgeManually(job -> {
            String text = SimClient.text(job.payload());
            if (!text.endsWith("+".repeat(generations))) {
                worker.publish(new Published(target, text + "+", QoS.AT_LEAST_ONCE, false, size));
            }
            acknowledge(worker, job);
        });
        connect(worker, cluster.nodes().size());
        return worker;
    }

    /** Splits each job from {@link #fill} into so many large ones that they exceed a reserve before the last job is done. */
    private SimClient splitter(String id, int node, String target) {
        SimClient worker =
                new SimClient(cluster, id, false).withoutPublishWindow().withLatency(100);
        worker.acknowledgeManually(job -> {
            String text = SimClient.text(job.payload());
            for (int i = 0; i < PARTS && !text.contains("+"); i++) {
                worker.publish(new Published(target, text + "+" + i, QoS.AT_LEAST_ONCE, false, LARGE / 2));
            }
            acknowledge(worker, job);
        });
        connect(worker, node);
        return worker;
    }

    private SimClient startWorker(String id, String queue, String target, int generations, int size) {
        SimClient worker = worker(id, target, generations, size);
        worker.subscribe(filterOf(queue), QoS.AT_LEAST_ONCE);
        return worker;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aFullSecondQueueLeavesTheJobsInTheFirst(int nodes) {
        start(nodes);
        int jobs = fill("long", 0);
        SimClient killed = startWorker("killed", "long", "b", 1, 0);
        cluster.scheduler().runFor(120_000);
        assertThat(killed.received()).hasSizeLessThan(jobs).doesNotHaveDuplicates();
        assertThat(queues.sum("redelivered"))
                .as("its acknowledgements are only held")
                .isZero();
        killed.close();
        cluster.scheduler().runFor(10_000);

        startWorker("restarted", "long", "b", 1, 0);
        SimClient consumer = clean("consumer", 1);
        consumer.subscribe(filterOf("b"), QoS.AT_LEAST_ONCE);
        until("each job has a result", () -> Set.copyOf(consumer.received()).size() == jobs);
    }

    @Test
    void twoFullQueuesThatFeedEachOtherDrain() {
        start(1);
        int size = 64 << 10;
        int jobs = fill("a", size) + fill("b", size);
        // twice the reserve passes through each
        int generations = 4 * DrainReserve.MAX_BYTES / size / jobs;
        SimClient one = startWorker("one", "a", "b", generations, size);
        SimClient other = startWorker("other", "b", "a", generations, size);

        until("all are done", () -> one.deliveries().size() + other.deliveries().size() == jobs * (generations + 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void twoFullQueuesThatEnlargeEachOtherDrain(int nodes) {
        start(nodes);
        int jobs = fill("a", 0) + fill("b", 0);
        SimClient one = splitter("one", 1, "b");
        SimClient other = splitter("other", nodes, "a");
        one.subscribe(filterOf("a"), QoS.AT_LEAST_ONCE);
        other.subscribe(filterOf("b"), QoS.AT_LEAST_ONCE);

        until("all are done", () -> one.deliveries().size() + other.deliveries().size() == jobs * (PARTS + 1));
        assertThat(List.of(one, other)).allMatch(worker -> worker.visits().size() == 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWorkerSplitsTheJobsOfItsFullQueueIntoLargerOnes(int nodes) {
        start(nodes);
        int jobs = fill("a", 0);
        SimClient worker = startWorker("worker", "a", "a", 1, LARGE);

        until("all are done", () -> worker.deliveries().size() == 2 * jobs);
        assertThat(worker.visits()).hasSize(1);
    }

    /** Has jobs of a queue in flight, and acknowledges none. */
    private SimClient busyWorker(SimClient worker, String filter) {
        worker.acknowledgeManually(job -> {});
        connect(worker, cluster.nodes().size());
        subscribe(worker, filter, QoS.AT_LEAST_ONCE);
        settle();
        return worker;
    }

    /** Returns how many of the messages are accepted. */
    private int publishAll(SimClient worker, String topic, int messages, int size) {
        for (int i = 0; i < messages && worker.isConnected(); i++) {
            worker.publish(new Published(topic, worker.id() + i, QoS.AT_LEAST_ONCE, false, size));
            settle();
        }
        return worker.acknowledged().size();
    }

    private List<String> alarms(long node) {
        return BrokerAccess.alarms(broker(node), "queue");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLimitIsSoftForAWorkerThatHasUnsubscribedAndAnAlarmSaysSo(int nodes) {
        start(nodes);
        fill("a", 0);
        SimClient worker = busyWorker(new SimClient(cluster, "worker", true).withMqtt5(4), filterOf("a"));
        worker.unsubscribe(filterOf("a"));
        settle();
        assertThat(alarms(nodes)).isEmpty();

        assertThat(publishAll(worker, "a", 20, LARGE)).isEqualTo(20);
        assertThat(alarms(nodes)).singleElement().asString().startsWith("queue a exceeds its limit");
        assertThat(publishAll(clean("other", nodes), "a", 1, 0)).isZero();

        worker.disconnect();
        clean("consumer", 1).subscribe(filterOf("a"), QoS.AT_LEAST_ONCE);
        until("the alarm ends", () -> alarms(nodes).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"false, t, 20", "false, $share/g/t, 20", "true, t, 16"})
    void theLimitOfASessionIsSoftForItsClientIfItIsPersisted(boolean isClean, String filter, int accepted) {
        start(1);
        broker(1).registry().setWhenFull(WhenFull.REJECT);
        SimClient worker = busyWorker(new SimClient(cluster, "worker", isClean).withMaxQueued(LIMIT), filter);
        assertThat(fill("t", 0)).isLessThan(200);

        assertThat(publishAll(worker, "t", 20, LARGE)).isEqualTo(accepted);
        assertThat(worker.isConnected()).isEqualTo(!isClean);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theNextQueueOfAPipelineStopsAtTheReserveHoweverManyWorkersFeedIt(int nodes) {
        start(nodes);
        fill("a", 0);
        fill("b", 0);
        List<SimClient> workers = IntStream.range(0, 3)
                .mapToObj(i -> busyWorker(new SimClient(cluster, "worker" + i, true), filterOf("a")))
                .toList();
        workers.forEach(worker -> publishAll(worker, "b", 2, DrainReserve.MAX_BYTES / 4));

        assertThat(workers)
                .allMatch(SimClient::isConnected)
                .flatMap(SimClient::acknowledged)
                .hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void aQueueThatOnlyGrowsStopsAtTheQuotaAndItsWorkerIsNotHeld(int nodes, boolean isMqtt5) {
        start(nodes);
        int quota = 32 * LARGE;
        cluster.nodes().forEach(node -> node.setQuota(quota));
        fill("a", 0);
        SimClient worker = new SimClient(cluster, "worker", true);
        busyWorker(isMqtt5 ? worker.withMqtt5(4) : worker, filterOf("a"));

        assertThat(publishAll(worker, "a", 50, LARGE)).isBetween(28, (quota + DrainReserve.MAX_BYTES) / LARGE);
        assertThat(isMqtt5 ? worker.isQuiet() : !worker.isConnected()).isTrue();
    }

    @Test
    void theRecordOfARejectionAndTheSpaceAlarmNameTheQueue() {
        start(1);
        cluster.node(1).setQuota(1 << 20);
        fill("a", 0);
        assertThat(await(runtime(1).drops("source")).orElseThrow().causes())
                .extracting(DropView.Cause::key)
                .containsExactly("queue \"a\": max_size, max_messages");

        fill("long", 16 << 10);
        assertThat(await(runtime(1).drops("source")).orElseThrow().causes())
                .extracting(DropView.Cause::key)
                .containsExactly("queue \"long\": max_size, max_messages, storage.disk.max_size");
        await(runtime(1).space());
        assertThat(BrokerAccess.alarms(broker(1), "space"))
                .singleElement()
                .asString()
                .contains("Largest owners: queue \"long\"");
    }

    @Test
    void aRestartDoesNotRenewTheReserveOfAFullDisk() {
        start(1);
        int quota = 16 * LARGE;
        cluster.node(1).setQuota(quota);
        fill("a", 0);
        int accepted = 0;
        for (int run = 0; run < 2; run++) {
            SimClient worker = busyWorker(new SimClient(cluster, "worker" + run, true), filterOf("a"));
            accepted += publishAll(worker, "a", 40, LARGE);
            cluster.node(1).kill();
            cluster.start();
            settle();
        }

        assertThat(accepted).isBetween(quota / LARGE, (quota + DrainReserve.MAX_BYTES) / LARGE);
    }

    @ParameterizedTest
    @CsvSource({"1, in", "3, in", "1, long", "3, long"})
    void aWorkerDrainsAFullDisk(int nodes, String topic) {
        start(nodes);
        SimClient archive = persistent("archive", 1);
        subscribe(archive, "out", QoS.AT_LEAST_ONCE);
        archive.disconnect();
        SimClient worker = worker("worker", "out", 1, 0);
        subscribe(worker, topic.equals("in") ? topic : filterOf(topic), QoS.AT_LEAST_ONCE);
        worker.disconnect();
        settle();
        cluster.nodes().forEach(node -> node.setQuota(1 << 20));
        int jobs = fill(topic, 16 << 10);
        assertThat(jobs).isLessThan(200);
        // a large queue leaves a tenth free
        cluster.nodes().forEach(node -> node.setQuota(7 << 17));
        until("a disk is full", () -> cluster.nodes().stream().anyMatch(SimNode::isStorageFull));
        settle();

        connect(worker, nodes);
        // its SUBACK waits for the disk
        worker.subscribe("commands", QoS.AT_LEAST_ONCE);
        until("each job has a result", () -> worker.acknowledged().size() == jobs);
    }
}
