package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A connection to an empty inbox persists its in-flight window only with its first message. */
class DeferredWindowTest extends ClusterScenario {
    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true", "3, false"})
    void afterACrashOnlyAMessageThatWasSentHasTheDupFlag(int nodes, boolean isOnline) {
        create(1, SimCluster.Settings.of(nodes)).start();
        SimClient device = persistent("device", 1);
        device.acknowledgeManually(unacknowledged -> {});
        subscribe(device, "commands", QoS.AT_LEAST_ONCE);
        device.disconnect();
        settle();
        if (isOnline) {
            connect(device, 1);
        }
        publish(clean("backend", 1), "commands", "open");
        settle();

        cluster.node(1).kill();
        device.drop(false);
        if (nodes == 1) {
            cluster.node(1).start();
        }
        settle();
        assertThat(connect(device, nodes)).isTrue();
        settle();

        assertThat(device.deliveries())
                .extracting(SimClient.Delivery::dup)
                .isEqualTo(isOnline ? List.of(false, true) : List.of(false));
    }
}
