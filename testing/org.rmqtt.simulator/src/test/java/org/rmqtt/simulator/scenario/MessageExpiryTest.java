package org.rmqtt.simulator.scenario;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** The Message Expiry Interval includes the time that a message waits between nodes, or for its acknowledgement. */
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

    @ParameterizedTest
    @ValueSource(strings = {"reconnect", "restart", "failover"})
    void anExpiredMessageIsRetransmittedOnlyWithQos2(String event) {
        boolean failsOver = event.equals("failover");
        create(1, SimCluster.Settings.of(failsOver ? 3 : 1)).start();
        SimClient door = new SimClient(cluster, "door", false).withMqtt5(16);
        connect(door, 1);
        subscribe(door, "t", QoS.EXACTLY_ONCE);
        door.turnDeaf();
        SimClient office = new SimClient(cluster, "office", true).withMqtt5(16);
        connect(office, 1);
        office.publish(new Published("t", "expired", QoS.AT_LEAST_ONCE, false, 0, 2));
        office.publish(new Published("t", "begun", QoS.EXACTLY_ONCE, false, 0, 2));
        office.publish(new Published("t", "lasting", QoS.AT_LEAST_ONCE, false, 0));
        settle();

        if (!event.equals("reconnect")) {
            cluster.node(1).kill();
        }
        door.close();
        cluster.scheduler().runFor(30_000);
        if (event.equals("restart")) {
            cluster.start();
        }

        connect(door, failsOver ? 2 : 1);
        expect(door, "begun", "lasting");
    }
}
