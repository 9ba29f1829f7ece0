package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A persistent subscriber moves from node 1 to node 2, while node 3 still routes a publisher's retained messages to node 1. */
class RetainedMoveTest extends ClusterScenario {
    private SimClient moveBetweenMessages(long seed, QoS qos) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", qos);
        SimClient publisher = clean("publisher", 3);
        settle();

        Runnable heal = cluster.network().cutLanes(3, 1);
        Runnable healDetour = cluster.network().cutLanes(2, 1);
        publisher.publish(new SimClient.Published("t", "first", qos, true, 0));
        settle();
        cluster.node(3).applier().setStalled(true);
        subscriber.drop(true);
        subscriber.connect(cluster.node(2));
        settle();
        publisher.publish(new SimClient.Published("t", "second", qos, true, 0));
        settle();

        cluster.node(3).applier().setStalled(false);
        heal.run();
        healDetour.run();
        until("both messages are acknowledged", publisher::isQuiet);
        until("the subscriber is connected", subscriber::isConnected);
        settle();
        assertThat(subscriber.deliveries()).as("live messages").noneMatch(SimClient.Delivery::retain);
        return subscriber;
    }

    @Seeded
    void qos1MessagesArriveInOrder(long seed) {
        assertThat(moveBetweenMessages(seed, QoS.AT_LEAST_ONCE).received()).containsExactly("first", "second");
    }

    @Seeded
    void qos2MessagesArriveOnceAndInOrder(long seed) {
        assertThat(moveBetweenMessages(seed, QoS.EXACTLY_ONCE).received()).containsExactly("first", "second");
    }
}
