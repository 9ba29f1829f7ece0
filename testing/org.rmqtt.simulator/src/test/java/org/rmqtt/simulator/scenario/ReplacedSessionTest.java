package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A session that a CONNECT has replaced does not touch the inbox of its successor. */
class ReplacedSessionTest extends ClusterScenario {
    /** As a primary it would overwrite the follower's replica with its own content. */
    @Seeded
    void aCleanSessionNeverBecomesThePrimaryOfThePersistentOneThatReplacesIt(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        clean("device", 1);
        Session replaced = broker(1).registry().get("device");
        SimClient device = new SimClient(cluster, "device", false);

        device.connect(cluster.node(1));
        until("the new session is connected", () -> {
            assertThat(replaced.followers()).as("replicas of the clean session").isNull();
            return device.isConnected();
        });

        assertThat(broker(1).registry().get("device").followers()).isNotNull();
    }
}
