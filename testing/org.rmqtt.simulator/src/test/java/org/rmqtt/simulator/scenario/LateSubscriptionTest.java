package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A session moves while its node has not acknowledged a message that is older than its subscription. */
class LateSubscriptionTest extends ClusterScenario {
    @Seeded
    void aMessageFromBeforeTheSubscriptionDoesNotFollowTheSession(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient offline = persistent("offline", 1);
        subscribe(offline, "t", QoS.AT_LEAST_ONCE);
        offline.disconnect();
        SimClient subscriber = persistent("subscriber", 1);
        SimClient publisher = clean("publisher", 2);
        settle();
        cluster.node(1).disk().setFull(true);
        publisher.publish("t", "before", QoS.AT_LEAST_ONCE);
        settle();
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        publisher.publish("t", "after", QoS.AT_LEAST_ONCE);
        until("the later message has arrived", () -> subscriber.hasReceived("after"));

        connect(subscriber, 3);
        cluster.node(1).disk().setFull(false);
        until("both messages are acknowledged", publisher::isQuiet);
        settle();

        assertThat(subscriber.received()).containsOnly("after");
    }
}
