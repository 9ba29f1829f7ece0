package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A Redis that stores the sessions of all nodes restarts without its data, while memory is short. */
class EmptyStorageTest extends ClusterScenario {
    private static final int SUBSCRIBERS = 6;
    private static final int MESSAGES = 60;

    private List<MemoryJournal> journals;
    private List<SimClient> subscribers;

    /** Gives a journal to a node whose storage plug-in is stopped. Like the Redis plug-in, it always offers the same one. */
    private static MemoryJournal attachJournal(SimNode node) {
        AtomicReference<Executor> thread = new AtomicReference<>();
        MemoryJournal journal = new MemoryJournal(task -> thread.get().execute(task));
        node.useJournal(() -> {
            thread.set(node.process().newThread("journal"));
            return journal;
        });
        node.startStorage();
        return journal;
    }

    /** The plug-in has noticed the restart of its server. */
    private static void offerAgain(SimNode node) {
        node.updateStorage(0);
    }

    private void fill(long seed, int messages) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(2), 512 << 10, 256 << 20))
                .start();
        cluster.nodes().forEach(SimNode::stopStorage);
        settle();
        journals = cluster.nodes().stream().map(EmptyStorageTest::attachJournal).toList();
        settle();
        SimClient publisher = clean("publisher", 2);
        subscribers = IntStream.range(0, SUBSCRIBERS)
                .mapToObj(i -> offlineSubscriber("t" + i))
                .toList();
        for (SimClient each : subscribers) {
            for (int i = 0; i < messages; i++) {
                publisher.publish(new SimClient.Published(each.id(), "m" + i, QoS.EXACTLY_ONCE, false, 3000));
            }
        }
        until("all messages are acknowledged", publisher::isQuiet);
        settle();
    }

    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void theLossOfOneNodesServerLosesNothing(int node) {
        fill(node, MESSAGES);
        cluster.expectDamage();
        journals.get(node - 1).restartEmpty();
        offerAgain(cluster.node(node));
        cluster.scheduler().runFor(60_000);
        expectAfterFailover(MESSAGES);
    }

    @Test
    void nothingIsLostAndNoNodeRestartsIfAllMessagesAreInMemory() {
        fill(1, 2);
        SimClient bystander = clean("bystander", 1);
        journals.forEach(MemoryJournal::restartEmpty);
        cluster.nodes().forEach(EmptyStorageTest::offerAgain);
        cluster.scheduler().runFor(20_000);
        assertThat(bystander.isConnected()).isTrue();
        expectAfterFailover(2);
    }

    private void expectAfterFailover(int messages) {
        cluster.node(1).kill();
        subscribers.forEach(each -> connect(each, 2));
        cluster.scheduler().runFor(10_000);
        assertThat(subscribers).allSatisfy(each -> assertThat(each.deliveries()).hasSize(messages));
    }

    /** The nodes notice the restart one after the other; {@code first} is the first of them, and node 1 is the primary. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 1000", "2, 1000", "3, 1000"})
    void theMessagesInMemorySurviveAndTheLossOfTheOthersIsReported(int first, int gapMillis) {
        fill(first, MESSAGES);
        assertThat(broker(1).memory().hasPlenty()).isFalse();

        cluster.expectDamage();
        cluster.expectLoss();
        List<String> log = new ArrayList<>();
        cluster.narrateTo(log::add);
        journals.forEach(MemoryJournal::restartEmpty);
        List<Integer> inMemory = new ArrayList<>();
        for (int i = 0; i < journals.size(); i++) {
            int node = (first - 1 + i) % journals.size() + 1;
            if (node == 1) {
                subscribers.forEach(each -> inMemory.add(
                        QueuedPayloads.inMemory(broker(1).registry().get(each.id()))));
            }
            offerAgain(cluster.node(node));
            cluster.scheduler().runFor(gapMillis);
        }
        cluster.scheduler().runFor(60_000);

        // the followers must have got the messages again
        cluster.node(1).kill();
        subscribers.forEach(each -> connect(each, 2));
        cluster.scheduler().runFor(10_000);
        assertThat(subscribers).anyMatch(each -> each.deliveries().size() < MESSAGES);
        for (int i = 0; i < SUBSCRIBERS; i++) {
            SimClient each = subscribers.get(i);
            assertThat(each.received()).doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(inMemory.get(i));
            if (each.deliveries().size() < MESSAGES) {
                assertThat(log).anyMatch(line -> line.contains("Session " + each.id() + " may have lost messages"));
            }
        }
    }

    private SimClient offlineSubscriber(String topic) {
        SimClient client = persistent(topic, 1);
        subscribe(client, topic, QoS.EXACTLY_ONCE);
        client.disconnect();
        return client;
    }
}
