package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Dropped messages leave a record that outlives their session. */
class DropRecordTest extends ClusterScenario {

    /** An offline client of node 1, whose queue holds three messages. Most of them are only in the journal. */
    private SimClient offline(int nodes, int messages) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(5), 256 << 10, 256 << 20))
                .start();
        SimClient pump = new SimClient(cluster, "pump", false)
                .withMqtt5(1)
                .withSessionExpiry(30)
                .withMaxQueued(3);
        connect(pump, 1);
        subscribe(pump, "t", QoS.AT_LEAST_ONCE);
        pump.disconnect();
        settle();
        SimClient publisher = clean("publisher", 1);
        for (int i = 0; i < messages; i++) {
            publisher.publish(new SimClient.Published("t", "order" + i, QoS.AT_LEAST_ONCE, false, 100_000));
        }
        until("all are acknowledged", publisher::isQuiet);
        settle();
        return pump;
    }

    private List<String> drops() {
        return await(runtime(1).drops("pump")).stream()
                .flatMap(view -> view.causes().stream())
                .map(cause -> cause.count() + " " + cause.reason())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anExpiredSessionLeavesItsCountAndTheKey(int nodes) {
        SimClient pump = offline(nodes, 3);
        cluster.scheduler().runFor(31_000);
        assertThat(drops()).containsExactly("3 session expired");
        assertThat(runtime(1).counters()).containsEntry("messages.dropped.session.expired", 3L);
        assertThat(await(runtime(1).drops(0, 10)))
                .flatExtracting(DropView::causes)
                .singleElement()
                .satisfies(cause -> assertThat(cause.key()).contains("session_expiry_interval"));
        assertThat(connect(pump, 1)).isFalse();
        assertThat(drops()).containsExactly("3 session expired");
    }

    @Test
    void soDoesOneThatExpiresWhileItsNodeIsDown() {
        offline(1, 3);
        terminate(1);
        cluster.scheduler().runFor(31_000);
        cluster.start();
        settle();
        assertThat(drops()).containsExactly("3 session expired");
    }

    @Test
    void aDelayedMessageBeyondTheLimitIsRecordedForItsPublisher() {
        create(1, SimCluster.Settings.of(1)).start();
        BrokerAccess.setMaxDelayed(broker(1), 0);
        SimClient pump = clean("pump", 1);

        pump.publish("$delayed/600/t", "command", QoS.AT_LEAST_ONCE);
        settle();

        assertThat(pump.isConnected()).isFalse();
        assertThat(drops()).containsExactly("1 delayed limit");
    }

    @Test
    void anEmptySessionLeavesNoRecord() {
        offline(1, 0);
        cluster.scheduler().runFor(31_000);
        assertThat(drops()).isEmpty();
    }

    @Test
    void aSessionThatEndsWithItsConnectionRecordsItsUnacknowledgedQos1Messages() {
        offline(1, 0);
        SimClient valve = new SimClient(cluster, "valve", true).withMqtt5(1);
        valve.acknowledgeManually(message -> {});
        connect(valve, 1);
        subscribe(valve, "v/+", QoS.AT_LEAST_ONCE);
        SimClient publisher = clean("somebody", 1);
        publisher.publish("v/in-flight", "first", QoS.AT_LEAST_ONCE);
        publisher.publish("v/queued", "second", QoS.AT_LEAST_ONCE);
        publisher.publish("v/qos0", "third", QoS.AT_MOST_ONCE);
        settle();
        valve.disconnect();
        settle();
        DropView view = await(runtime(1).drops("valve")).orElseThrow();
        assertThat(view.total()).isEqualTo(2);
        assertThat(view.lastTopic()).isEqualTo("v/queued");
        assertThat(runtime(1).counters()).containsEntry("messages.dropped.session.ended", 3L);
    }

    @Test
    void aCleanStartOnAnotherNodeIsRecorded() {
        offline(3, 3);
        clean("pump", 2);
        settle();
        assertThat(drops()).containsExactly("3 session replaced");
    }

    @Test
    void aMoveDropsNothingAndLeavesTheRecordBehind() {
        SimClient pump = offline(3, 6);
        List<String> before = drops();
        assertThat(before).singleElement().asString().endsWith("queue full");
        connect(pump, 2);
        settle();
        assertThat(drops()).isEqualTo(before);
    }

    @Test
    void aDamagedRecordIsNoFullQueue() {
        SimClient pump = offline(1, 3);
        terminate(1);
        cluster.start();
        cluster.expectDamage();
        cluster.expectUnreadableMessages();
        cluster.node(1).disk().flipInside("order2");
        connect(pump, 1);
        expect(pump, "order0", "order1");
        assertThat(drops()).containsExactly("1 storage failure");
    }

    @Test
    void aDelayedMessageThatExpiresIsRecordedForItsPublisher() {
        offline(1, 0);
        SimClient publisher = new SimClient(cluster, "somebody", true).withMqtt5(1);
        connect(publisher, 1);
        publisher.publish(new SimClient.Published("$delayed/2/t", "late", QoS.AT_LEAST_ONCE, false, 0, 1));
        cluster.scheduler().runFor(3000);
        assertThat(await(runtime(1).drops("somebody"))).map(DropView::total).contains(1L);
    }
}
