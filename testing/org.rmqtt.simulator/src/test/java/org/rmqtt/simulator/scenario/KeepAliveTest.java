package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Keep Alive measures the silence of the client, and not the delays of the broker. */
class KeepAliveTest extends ClusterScenario {
    @Test
    void itStartsWithTheConnAck() {
        create(1, SimCluster.Settings.of(3)).start();
        SimClient client =
                new SimClient(cluster, "client", true).withKeepAlive(1).withLatency(300_000);
        cluster.node(1).applier().setStalled(true);
        cluster.scheduler().afterMillis(2500, () -> cluster.node(1).applier().setStalled(false));
        connect(client, 1);
        cluster.scheduler().runFor(5000);
        assertThat(client.isConnected()).isTrue();

        client.drop(false);
        SimClient.Visit visit = client.visits().get(0);
        cluster.scheduler().runFor(2000);
        assertThat(visit.brokerEndMillis()).isLessThan(cluster.scheduler().millis());
    }
}
