package org.rmqtt.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The checks accept rare histories that the guarantees allow. */
class ExcusesTest {
    private final SimCluster cluster = new SimCluster(1, SimCluster.Settings.of(1));
    private final Timeline timeline = new Timeline(cluster);
    private final SimNode node = cluster.node(1);

    ExcusesTest() {
        timeline.start();
        cluster.start();
        cluster.scheduler().runFor(2000);
    }

    private boolean connect(SimClient client) {
        client.connect(node);
        cluster.await("the client is connected", client::isConnected);
        return client.visits().get(client.visits().size() - 1).isSessionPresent();
    }

    @Test
    void anEarlierConnectThatArrivesLateCancelsAWill() {
        SimClient subscriber = new SimClient(cluster, "subscriber", false);
        subscriber.subscribe("will/#", QoS.AT_LEAST_ONCE);
        connect(subscriber);
        SimClient owner = new SimClient(cluster, "owner", false)
                .withMqtt5(16)
                .withWill(QoS.AT_LEAST_ONCE)
                .withWillDelay(2);
        owner.withLatency(1_000_000).connect(node);
        connect(owner.withLatency(100));
        cluster.scheduler().runFor(10_000);
        connect(owner);

        assertThat(subscriber.received()).isEmpty();
        assertThat(new WillCheck(List.of(subscriber, owner), timeline).missing())
                .isEmpty();
    }

    @Test
    void aSingleNodeMayLoseALaterSessionThatHadNoSubAck() {
        SimClient client = new SimClient(cluster, "client", false).withMqtt5(16).withSessionExpiry(5);
        client.subscribe("t", QoS.AT_LEAST_ONCE);
        connect(client);
        cluster.await("the client is subscribed", client::isQuiet);
        client.disconnect();
        cluster.scheduler().runFor(10_000);
        var withoutSession = node.disk().snapshot();
        assertThat(connect(client)).isFalse();
        node.losePower();
        node.disk().restore(withoutSession);
        cluster.start();

        assertThat(connect(client)).isFalse();
        assertThat(new SessionCheck(timeline).violation(client)).isEmpty();
    }

    @Test
    void aDiskIsUnhealthyUntilItsLastSlowFsyncReturns() {
        SimClient publisher = new SimClient(cluster, "publisher", true).withLatency(100);
        connect(publisher);
        node.disk().setSlow(60_000);
        publisher.publish(new SimClient.Published("r", "value", QoS.AT_LEAST_ONCE, true, 0));
        cluster.scheduler().runFor(50);
        node.disk().setSlow(0);
        assertThat(node.isHealthy()).isFalse();

        cluster.await("the message is acknowledged", publisher::isQuiet);
        assertThat(node.isHealthy()).isTrue();
    }
}
