package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

class RefusedLinkTest extends ClusterScenario {

    @Test
    void theRetriesOfAPausedLinkAreNoOutageOfTheNode() {
        create(1, new SimCluster.Settings(1, Duration.ofSeconds(5), 256 << 20, 1 << 30))
                .start();
        settle();
        BrokerAccess.pauseLinks(broker(1));
        SimClient link = new SimClient(cluster, "$link/site", false).withMqtt5(4);

        for (int second = 0; second < 15; second++) {
            link.connect(cluster.node(1));
            cluster.scheduler().runFor(1000);
        }

        assertThat(link.visits()).hasSizeGreaterThan(10).noneMatch(SimClient.Visit::isAccepted);
        assertThat(BrokerAccess.refusesAllClients(broker(1))).isFalse();
    }
}
