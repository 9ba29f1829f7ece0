package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A broker without a cluster. */
class SingleNodeTest extends ClusterScenario {
    @Seeded
    void aWillSurvivesAPowerLossRightAfterItsConnAck(long seed) {
        SimNode node = create(seed, SimCluster.Settings.of(1)).start().node(1);
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "will/#", QoS.EXACTLY_ONCE);
        node.disk().setSlow(2000);
        SimClient device = new SimClient(cluster, "device", true).withWill(QoS.EXACTLY_ONCE);
        connect(device, 1);

        node.losePower();
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, device.willText(0));
    }
}
