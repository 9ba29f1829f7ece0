package org.rmqtt.simulator.scenario;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** The delay of a will ends on a node that lags behind the log. */
class WillDelayTest extends ClusterScenario {
    private static final int DELAY_SECONDS = 2;

    private SimClient watcher;
    private SimClient device;
    private SimExecutor applier;

    private void loseConnectionAndStallItsNode(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        watcher = clean("watcher", 2);
        subscribe(watcher, "will/#", QoS.AT_LEAST_ONCE);
        device = new SimClient(cluster, "device", false)
                .withMqtt5(16)
                .withWill(QoS.AT_LEAST_ONCE)
                .withWillDelay(DELAY_SECONDS);
        connect(device, 1);
        device.drop(true);
        cluster.scheduler().runFor(200);
        applier = cluster.node(1).applier();
        applier.setStalled(true);
    }

    private void resumeAfterTheDelay() {
        cluster.scheduler().runFor(1000L * DELAY_SECONDS);
        applier.setStalled(false);
    }

    @Seeded
    void aReconnectToAnotherNodeCancelsTheWill(long seed) {
        loseConnectionAndStallItsNode(seed);

        connect(device, 2);
        resumeAfterTheDelay();

        expect(watcher);
    }

    @Seeded
    void withoutAReconnectTheWillIsPublished(long seed) {
        loseConnectionAndStallItsNode(seed);

        resumeAfterTheDelay();

        expect(watcher, device.willText(0));
    }
}
