package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A Redis that stores the sessions of all nodes restarts without its data, while memory is short. */
class EmptyStorageTest extends ClusterScenario {
    private static final int SUBSCRIBERS = 6;
    private static final int MESSAGES = 60;

    /** The nodes notice the restart one after the other; {@code first} is the first of them, and node 1 is the primary. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 1000", "2, 1000", "3, 1000"})
    void theMessagesInMemorySurviveAndTheLossOfTheOthersIsReported(int first, int gapMillis) {
        create(first, new SimCluster.Settings(3, Duration.ofSeconds(2), 512 << 10, 256 << 20))
                .start();
        cluster.nodes().forEach(SimNode::stopStorage);
        settle();
        List<VolatileJournal> journals =
                cluster.nodes().stream().map(VolatileJournal::new).toList();
        settle();
        SimClient publisher = clean("publisher", 2);
        List<SimClient> subscribers = IntStream.range(0, SUBSCRIBERS)
                .mapToObj(i -> offlineSubscriber("t" + i))
                .toList();
        for (SimClient each : subscribers) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(new SimClient.Published(each.id(), "m" + i, QoS.EXACTLY_ONCE, false, 3000));
            }
        }
        until("all messages are acknowledged", publisher::isQuiet);
        settle();
        assertThat(broker(1).memory().hasPlenty()).isFalse();

        cluster.expectLoss();
        journals.forEach(VolatileJournal::restartEmpty);
        List<Integer> inMemory = new ArrayList<>();
        for (int i = 0; i < journals.size(); i++) {
            int node = (first - 1 + i) % journals.size() + 1;
            if (node == 1) {
                subscribers.forEach(each -> inMemory.add(
                        QueuedPayloads.inMemory(broker(1).registry().get(each.id()))));
            }
            journals.get(node - 1).offerAgain();
            cluster.scheduler().runFor(gapMillis);
        }
        cluster.scheduler().runFor(10_000);
        assertThat(runtime(1).counters().get("session.salvaged"))
                .isPositive()
                .isEqualTo(inMemory.stream().filter(count -> count < MESSAGES).count());

        // the followers must have got the messages again
        cluster.node(1).kill();
        subscribers.forEach(each -> connect(each, 2));
        cluster.scheduler().runFor(10_000);
        assertThat(subscribers.stream().map(each -> each.deliveries().size())).isEqualTo(inMemory);
    }

    private SimClient offlineSubscriber(String topic) {
        SimClient client = persistent(topic, 1);
        subscribe(client, topic, QoS.EXACTLY_ONCE);
        client.disconnect();
        return client;
    }
}
