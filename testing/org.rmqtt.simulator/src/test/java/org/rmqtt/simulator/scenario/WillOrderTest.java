package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.simulator.world.SimClient;

/** A client that reconnects gets its CONNACK when its will has reached the nodes of all subscribers. */
class WillOrderTest extends ScriptedScenario {
    private static final long LIMIT_MILLIS =
            ClusterSettings.DEFAULT.handoverLimit().toMillis();

    private SimClient mortal;

    @BeforeEach
    void startCluster() {
        start(3);
        subscribers(List.of("subscriber"), 2, "will/#", QoS.AT_LEAST_ONCE);
        mortal = client("mortal", true);
    }

    private void reconnectAtNode3() {
        mortal.connect(cluster.node(3));
        until("the claim is committed", () -> owner("mortal") == 3);
        propagate();
    }

    private void expectConnAckBeforeTheLimit() {
        assertThat(cluster.scheduler().runUntil(mortal::isConnected, LIMIT_MILLIS / 2))
                .as("CONNACK")
                .isTrue();
    }

    @Test
    void aWillIsOwedUntilTheNodesOfItsSubscribersHaveIt() {
        connect(mortal.withWill(QoS.AT_MOST_ONCE), 1);
        mute(1, 2);
        reconnectAtNode3();
        assertThat(mortal.isConnected()).isFalse();
        unmute(1, 2);
        expectConnAckBeforeTheLimit();
        expectAt("subscriber", 2, mortal.willText(0));
    }

    @Test
    void aClientDoesNotWaitForEverForANodeThatIsSilent() {
        connect(mortal.withWill(QoS.AT_MOST_ONCE), 1);
        isolate(1);
        reconnectAtNode3();
        assertThat(cluster.scheduler().runUntil(mortal::isConnected, LIMIT_MILLIS / 2))
                .isFalse();
        assertThat(cluster.scheduler().runUntil(mortal::isConnected, LIMIT_MILLIS))
                .isTrue();
    }

    @Test
    void theWillOfADeadNodeIsPublishedByAnotherOneBeforeItsClientGoesOn() {
        connect(mortal.withWill(QoS.AT_MOST_ONCE), 1);
        isolate(1);
        reconnectAtNode3();
        assertThat(mortal.isConnected()).isFalse();
        declareDown(incarnation(1));
        expectConnAckBeforeTheLimit();
        expectAt("subscriber", 2, mortal.willText(0));
    }

    @Test
    void nobodyWaitsWhoHasLeftNoWill() {
        connect(mortal, 1);
        isolate(1);
        reconnectAtNode3();
        assertThat(mortal.isConnected()).isTrue();
    }
}
