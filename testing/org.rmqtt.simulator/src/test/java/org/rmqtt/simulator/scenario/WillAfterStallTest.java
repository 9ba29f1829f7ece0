package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The loop of a session stalls for longer than the client's next CONNECT waits for the will of its previous connection. */
class WillAfterStallTest extends ClusterScenario {
    private static final int STALL_MILLIS = 15_000;

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1"})
    void theWillIsPublishedOnlyIfNoDisconnectWasSent(boolean isGraceful, int reconnects) {
        SimNode node = startWithSeveralLoops();
        SimClient watcher = persistent("watcher", 1);
        subscribe(watcher, "will/#", QoS.AT_LEAST_ONCE);
        SimClient device = new SimClient(cluster, "device", false).withWill(QoS.AT_LEAST_ONCE);
        connect(device, 1);

        SimExecutor loop = node.process().loop(0).thread();
        loop.setStalled(true);
        for (int i = 0; i < reconnects; i++) {
            if (isGraceful) {
                device.disconnect();
            } else {
                device.close();
            }
            device.connect(node, 1);
            cluster.scheduler().runFor(STALL_MILLIS);
        }
        loop.setStalled(false);

        until("the device is connected again", device::isConnected);
        settle();
        assertThat(watcher.hasReceived(device.willText(0))).isEqualTo(!isGraceful);
    }

    @Test
    void aConnectWhoseWillIsAlreadyDueIsRefused() {
        SimNode node = startWithSeveralLoops();
        persistent("device", 1).disconnect();
        settle();
        SimExecutor loop = node.process().loop(0).thread();
        loop.setStalled(true);
        SimClient first = new SimClient(cluster, "device", false).withWill(QoS.AT_LEAST_ONCE);
        first.connect(node, 1);
        settle();
        SimClient second = new SimClient(cluster, "device", false);
        second.connect(node, 1);
        settle();

        loop.setStalled(false);
        until("the second connection is accepted", second::isConnected);
        settle();

        assertThat(first.visits().get(0).reason()).isEqualTo(ReasonCode.SERVER_BUSY);
        assertThat(second.isConnected()).isTrue();
    }

    /** The seed decides the number of loops. */
    private SimNode startWithSeveralLoops() {
        for (long seed = 1; ; seed++) {
            SimNode node = create(seed, SimCluster.Settings.of(1)).start().node(1);
            if (node.process().all().size() > 1) {
                return node;
            }
        }
    }
}
