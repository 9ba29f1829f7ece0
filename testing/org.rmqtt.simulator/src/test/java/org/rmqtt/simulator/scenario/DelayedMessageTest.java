package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** A delayed message that is acknowledged is published when it is due. */
class DelayedMessageTest extends ClusterScenario {
    private SimClient reader;

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start().network().setSpikes(false);
        reader = new SimClient(cluster, "reader", false).withMessageExpiry(Duration.ofSeconds(20));
        connect(reader, nodes);
        subscribe(reader, "t/#", QoS.EXACTLY_ONCE);
    }

    private SimClient mqtt5(String id) {
        SimClient client = new SimClient(cluster, id, true).withMqtt5(16);
        connect(client, 1);
        return client;
    }

    private SimClient withDelayedWill(String id) {
        return new SimClient(cluster, id, true)
                .withMqtt5(16)
                .withWill(QoS.AT_LEAST_ONCE)
                .withWillPrefix("$delayed/30/t/");
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void anMqtt3ClientWithAMalformedDelayIsDisconnectedAfterItsEarlierAcknowledgements(QoS qos) {
        start(1);
        SimClient publisher = persistent("publisher", 1);
        publisher.publish("t/1", "before", qos);
        publisher.publish("$delayed/1.5/t/1", "malformed", qos);
        publisher.publish("t/1", "after", qos);
        until("the publisher is disconnected", () -> !publisher.isConnected());
        assertThat(publisher.acknowledged()).extracting(Published::text).containsExactly("before");
        expect(reader, "before");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void atTheLimitMqtt5IsRefusedAndMqtt3IsPaused(int nodes) {
        start(nodes);
        BrokerAccess.setMaxDelayed(broker(1), 1);
        SimClient told = mqtt5("told");
        publish(told, "$delayed/10/t/1", "first");
        settle();
        told.publish("$delayed/1/t/1", "refused", QoS.AT_LEAST_ONCE);
        SimClient paused = clean("paused", 1);
        paused.publish("$delayed/1/t/1", "second", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(5000);
        assertThat(told.acknowledged()).hasSize(1);
        assertThat(paused.acknowledged()).isEmpty();
        assertThat(reader.received()).isEmpty();

        expect(reader, "first", "second");
        assertThat(paused.acknowledged()).hasSize(1);
    }

    @Test
    void anAcceptedWillExceedsTheLimitAndAFurtherOneIsRefused() {
        start(1);
        BrokerAccess.setMaxDelayed(broker(1), 1);
        SimClient pump = withDelayedWill("pump");
        connect(pump, 1);
        publish(mqtt5("planner"), "$delayed/600/t/1", "command");
        assertThat(attempt(withDelayedWill("valve"), 1).reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);

        pump.close();
        cluster.scheduler().runFor(25_000);
        assertThat(reader.received()).isEmpty();
        expect(reader, pump.willText(0));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void theLifetimeBeginsWhenTheMessageIsDueUnlessItsPublisherHasSetIt(int nodes, boolean isKilled) {
        start(nodes);
        reader.disconnect();
        SimClient planner = mqtt5("planner");
        for (Published each : List.of(
                new Published("$delayed/60/t/1", "none", QoS.AT_LEAST_ONCE, false, 0),
                new Published("$delayed/60/t/1", "short", QoS.AT_LEAST_ONCE, false, 0, 65),
                new Published("$delayed/60/t/1", "long", QoS.AT_LEAST_ONCE, false, 0, 80))) {
            planner.publish(each);
        }
        until("all are acknowledged", planner::isQuiet);
        if (isKilled) {
            cluster.node(1).kill();
            cluster.node(1).start();
        }
        cluster.scheduler().runFor(70_000);
        connect(reader, nodes);
        expect(reader, "none", "long");
    }
}
