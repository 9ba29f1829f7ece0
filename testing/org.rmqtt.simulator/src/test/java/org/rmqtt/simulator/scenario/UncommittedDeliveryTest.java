package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A primary fails while its follower knows only a part of what it has sent to the client. */
class UncommittedDeliveryTest extends ClusterScenario {
    private void failOver(SimClient subscriber) {
        cluster.node(1).losePower();
        subscriber.drop(false);
        until("node 1 is declared down", () -> incarnation(1) == null);
        subscriber.acknowledgeManually(message -> acknowledge(subscriber, message));
        assertThat(connect(subscriber, 2)).isTrue();
        settle();
    }

    /** The second message is acknowledged while the write of the first one is still deferred. */
    @Seeded
    void theDuplicateFilterCoversNoUnwrittenMessage(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = persistent("subscriber", 1).withLatency(100);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        SimClient publisher = clean("publisher", 2).withLatency(100);
        settle();
        List<Publish> arrived = new ArrayList<>();
        subscriber.acknowledgeManually(arrived::add);

        publisher.publish("t", "first", QoS.EXACTLY_ONCE);
        publisher.publish("t", "second", QoS.EXACTLY_ONCE);
        until("both have arrived", () -> arrived.size() == 2);
        acknowledge(subscriber, arrived.get(1));
        // its packet identifier is committed at once, and the filter's record with it
        subscriber.publish("other", "commit", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(9);
        failOver(subscriber);

        assertThat(publisher.acknowledged()).hasSize(2);
        assertThat(subscriber.received())
                .filteredOn("first"::equals)
                .as("never acknowledged, so sent again")
                .hasSize(2);
    }

    /** Only a move stores a QoS 0 message. Left in the queue, it would also make the next recovery miscount the messages in flight. */
    @Seeded
    void aStoredQos0MessageAmongThoseInFlightIsNotSentAgain(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = new SimClient(cluster, "subscriber", false).withMqtt5(4);
        List<Publish> arrived = new ArrayList<>();
        subscriber.acknowledgeManually(arrived::add);
        connect(subscriber, 3);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        SimClient publisher = clean("publisher", 2);
        IntStream.range(0, 5).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_LEAST_ONCE));
        publisher.publish("t", "at most once", QoS.AT_MOST_ONCE);
        settle();
        arrived.clear();
        connect(subscriber, 1);
        publish(publisher, "t", "exactly once");
        settle();

        cluster.network().cutLanes(1, 2);
        cluster.network().cutLanes(1, 3);
        arrived.forEach(message -> acknowledge(subscriber, message));
        until("the QoS 0 message has arrived", () -> subscriber.hasReceived("at most once"));
        failOver(subscriber);

        assertThat(subscriber.received()).containsOnlyOnce("at most once", "exactly once");
    }
}
