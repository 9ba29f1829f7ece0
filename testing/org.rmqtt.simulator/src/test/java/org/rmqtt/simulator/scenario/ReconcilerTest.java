package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command;

/** A node whose commands were lost reports the clients that it no longer has. */
class ReconcilerTest extends ClusterScenario {
    @Test
    void aClosedConnectionIsReportedButNotAConnectThatStillWaits() {
        create(1, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        long leader = cluster.log().leader();
        long node = leader % 3 + 1;
        SimClient watcher = persistent("watcher", leader);
        subscribe(watcher, "will/#", QoS.AT_LEAST_ONCE);
        SimClient gone = persistent("gone", node);
        cluster.log().setHeld(node, true);
        gone.close();
        until(
                "the disconnect is lost",
                () -> broker(node).cluster().stateMachine().lost() > 0);
        cluster.log().setHeld(node, false);

        SimExecutor loop = cluster.node(node).process().loop(0).thread();
        cluster.log().onCommit(command -> {
            if (command instanceof Command.Claim claim && claim.clientId().equals("device")) {
                loop.setStalled(true);
            }
        });
        SimClient device = new SimClient(cluster, "device", false).withWill(QoS.AT_LEAST_ONCE);
        device.connect(cluster.node(node), 0);
        cluster.scheduler().runFor(4000);
        assertThat(device.isConnected()).isFalse();
        loop.setStalled(false);
        until("the device is connected", device::isConnected);

        expect(watcher);
        assertThat(cluster.log().state().client("device").isOnline()).isTrue();
        assertThat(cluster.log().state().client("gone").isOnline()).isFalse();
    }
}
