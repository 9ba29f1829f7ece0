package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Several times as many retained messages as a node has memory for. */
class RetainedOnDiskTest extends ClusterScenario {
    private static final int TOPICS = 1200;
    private static final List<String> TEXTS =
            IntStream.range(0, TOPICS).mapToObj(i -> "v" + i).toList();

    private int memory = 1 << 20;
    private int payload = 4000;
    private SimClient publisher;

    private void create(long seed, int nodes) {
        SimCluster.Settings usual = SimCluster.Settings.of(nodes);
        create(seed, new SimCluster.Settings(nodes, usual.downTimeout(), memory, usual.journalBytes()))
                .start();
    }

    private void fill(QoS qos) {
        publisher = clean("publisher", 1);
        for (int i = 0; i < TOPICS; i++) {
            publisher.publish(new SimClient.Published("r/" + i, TEXTS.get(i), qos, true, payload));
        }
        until("all are retained", () -> publisher.isQuiet() && gauge(1, "retaineds.count") == TOPICS);
        settle();
        assertThat(gauge(1, "retained.evicted")).isGreaterThan(TOPICS * 9 / 10);
    }

    private void retain(String topic, String text) {
        publisher.publish(new SimClient.Published(topic, text, QoS.AT_LEAST_ONCE, true, text.isEmpty() ? 0 : payload));
        until("the message is acknowledged", publisher::isQuiet);
    }

    private long gauge(long node, String name) {
        return runtime(node).gauges().get(name);
    }

    private long counter(long node, String name) {
        return runtime(node).counters().get(name);
    }

    private void expectAll(SimClient subscriber, List<String> texts) {
        until("all have arrived", () -> subscriber.deliveries().size() >= texts.size());
        settle();
        assertThat(subscriber.received().stream().sorted())
                .isEqualTo(texts.stream().sorted().toList());
    }

    private SimClient subscriber(long node) {
        SimClient subscriber = clean("subscriber", node);
        subscriber.subscribe("r/#", QoS.AT_LEAST_ONCE);
        return subscriber;
    }

    @Test
    void theySurviveAPowerFailure() {
        create(1, 1);
        fill(QoS.AT_LEAST_ONCE);

        cluster.node(1).losePower();
        cluster.start();

        SimClient subscriber = persistent("subscriber", 1);
        subscriber.subscribe("r/#", QoS.AT_LEAST_ONCE);
        expectAll(subscriber, TEXTS);
        assertThat(broker(1).memory().used()).isLessThan(memory / 2);
    }

    @Test
    void publishersAndPeersWaitForASlowDiskInsteadOfBeingRefused() {
        // a lane may always hold a megabyte
        memory = 8 << 20;
        payload = 24_000;
        create(2, 3);
        cluster.node(1).disk().setSlow(20);
        cluster.node(2).disk().setSlow(50);

        fill(QoS.AT_MOST_ONCE);

        until("node 2 has all", () -> gauge(2, "retaineds.count") == TOPICS);
        assertThat(counter(2, "retained.refused")).isZero();
        assertThat(counter(1, "retained.refused")).isZero();
    }

    @Test
    void aSubscriberWaitsForTheStoragePluginAndGetsNoOutdatedValue() {
        create(3, 1);
        fill(QoS.AT_LEAST_ONCE);
        cluster.node(1).stopStorage();
        settle();
        SimClient subscriber = subscriber(1);
        settle();
        assertThat(subscriber.deliveries()).hasSizeLessThan(TOPICS / 10);

        List<String> expected = new ArrayList<>(TEXTS);
        int pending = IntStream.range(0, TOPICS)
                .filter(i -> !subscriber.received().contains(TEXTS.get(i)))
                .findFirst()
                .orElseThrow();
        retain("r/" + pending, "newer");
        expected.set(pending, "newer");
        cluster.node(1).startStorage();

        expectAll(subscriber, expected);
    }

    @Test
    void theApiStreamsPagesInTopicOrder() {
        create(4, 1);
        fill(QoS.AT_LEAST_ONCE);
        List<String> topics = new ArrayList<>();

        assertThat(await(runtime(1).scanRetained("#", 0, TOPICS, message -> topics.add(message.topic()))))
                .isFalse();

        assertThat(topics).hasSize(TOPICS).isSorted();
        assertThat(await(runtime(1).scanRetained("#", 1, TOPICS - 2, message -> true)))
                .isTrue();
        assertThat(await(runtime(1).scanRetained("#", 0, TOPICS, message -> false)))
                .isTrue();
        assertThat(runtime(1).retained("#", 5, 3)).extracting(Message::topic).isEqualTo(topics.subList(5, 8));
    }

    @Test
    void aNodeThatHasNoneGetsAllBeforeItIsReady() {
        create(5, 3);
        terminate(3);
        fill(QoS.AT_LEAST_ONCE);

        cluster.node(3).start();
        until("node 3 is ready", cluster.node(3)::isReady);

        assertThat(gauge(3, "retaineds.count")).isEqualTo(TOPICS);
        assertThat(counter(3, "retained.refused")).isZero();
        expectAll(subscriber(3), TEXTS);
    }

    @Test
    void aNodeThatReturnsGetsOnlyWhatHasChanged() {
        create(6, 3);
        fill(QoS.AT_LEAST_ONCE);
        cluster.node(3).kill();
        retain("r/0", "");
        retain("r/1", "changed");
        List<String> expected = new ArrayList<>(TEXTS.subList(2, TOPICS));
        expected.add("changed");

        cluster.node(3).start();
        until("node 3 is ready", cluster.node(3)::isReady);
        cluster.scheduler().runFor(15_000);

        assertThat(counter(3, "retained.replicated")).isLessThanOrEqualTo(2);
        assertThat(counter(2, "retained.replicated")).isEqualTo(TOPICS + 2);
        expectAll(subscriber(3), expected);
    }
}
