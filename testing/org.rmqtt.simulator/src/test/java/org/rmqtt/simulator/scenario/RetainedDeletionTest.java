package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A retained message is deleted while node 3, which has persisted it, is down. Then the other nodes lose power. */
class RetainedDeletionTest extends ClusterScenario {
    private SimClient publisher;

    @BeforeEach
    void deleteWhileANodeIsDown() {
        create(1, SimCluster.Settings.of(3)).start();
        publisher = clean("publisher", 1);
        retain("old");
        cluster.node(3).kill();
        retain("");
    }

    private void retain(String text) {
        publisher.publish(new SimClient.Published("r", text, QoS.AT_LEAST_ONCE, true, 0));
        until("the message is acknowledged", publisher::isQuiet);
        settle();
    }

    private void expectAfterRestart(List<String> expected) {
        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();
        cluster.scheduler().runFor(20_000);

        for (SimNode node : cluster.nodes()) {
            assertThat(runtime(node.id()).retained("r", 0, 1))
                    .map(message -> SimClient.text(message.payload()))
                    .isEqualTo(expected);
        }
    }

    @Test
    void theMessageDoesNotComeBack() {
        expectAfterRestart(List.of());
    }

    @Test
    void aRestartOfTheStoragePluginDoesNotLoseTheTombstone() {
        for (long node = 1; node <= 2; node++) {
            cluster.node(node).restartStorage(10);
            settle();
        }

        expectAfterRestart(List.of());
    }

    @Test
    void aNewerMessageReplacesTheTombstone() {
        retain("new");

        expectAfterRestart(List.of("new"));
    }
}
