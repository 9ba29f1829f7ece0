package org.rmqtt.simulator.scenario;

import java.time.Duration;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A node that catches up from a snapshot still knows which of its clients have sent DISCONNECT. */
class WillAfterSnapshotTest extends ClusterScenario {
    /** Enough log entries that a follower may install a snapshot. */
    private static final int ENTRIES = 15;

    @Seeded
    void aDisconnectThatCouldNotBeCommittedDiscardsTheWill(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        long leader = cluster.log().leader();
        long lagging = leader % 3 + 1;
        SimClient watcher = persistent("watcher", leader);
        subscribe(watcher, "will/#", QoS.AT_LEAST_ONCE);
        SimClient device = new SimClient(cluster, "device", false).withWill(QoS.AT_LEAST_ONCE);
        connect(device, lagging);

        Runnable heal = cluster.network().cutLog(lagging, leader);
        device.disconnect();
        cluster.scheduler().runFor(200);
        device.connect(cluster.node(leader));
        for (int i = 0; i < ENTRIES; i++) {
            clean("other" + i, leader);
        }
        heal.run();
        until("the device is connected again", device::isConnected);
        cluster.scheduler().runFor(5000);

        expect(watcher);
    }

    @Seeded
    void aDiscardedWillStaysDiscardedUntilThatIsCommitted(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        long leader = cluster.log().leader();
        long lagging = leader % 3 + 1;
        SimClient watcher = persistent("watcher", leader);
        subscribe(watcher, "will/#", QoS.AT_LEAST_ONCE);
        SimClient device = new SimClient(cluster, "device", true).withWill(QoS.AT_LEAST_ONCE);
        connect(device, lagging);

        // the node applies the claim, which ends the session there, but cannot report the will as done
        cluster.log().setHeld(lagging, true);
        device.disconnect();
        cluster.scheduler().runFor(200);
        device.connect(cluster.node(leader));
        settle();
        Runnable heal = cluster.network().cutLog(lagging, leader);
        for (int i = 0; i < ENTRIES; i++) {
            clean("other" + i, leader);
        }
        heal.run();
        settle();
        cluster.log().setHeld(lagging, false);
        until("the device is connected again", device::isConnected);

        expect(watcher);
    }
}
