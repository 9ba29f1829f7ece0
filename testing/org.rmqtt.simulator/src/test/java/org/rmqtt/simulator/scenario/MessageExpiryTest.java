package org.rmqtt.simulator.scenario;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** The Message Expiry Interval includes the time that a message waits between nodes. */
class MessageExpiryTest extends ClusterScenario {
    @Seeded
    void aMessageThatExpiresOnItsWayToAConnectedSubscriberIsNotDelivered(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = clean("subscriber", 2);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        SimClient publisher = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(publisher, 1);

        Runnable resume = cluster.node(2).pause();
        publisher.publish(new Published("t", "short-lived", QoS.AT_LEAST_ONCE, false, 0, 1));
        publisher.publish(new Published("t", "long-lived", QoS.AT_LEAST_ONCE, false, 0, 60));
        cluster.scheduler().runFor(2200);
        resume.run();

        expect(subscriber, "long-lived");
    }
}
