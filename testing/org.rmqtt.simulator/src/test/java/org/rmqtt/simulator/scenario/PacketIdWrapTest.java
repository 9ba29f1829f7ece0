package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The packet identifiers of a session wrap while a message is in flight. Here there are {@value #IDS} of them. */
class PacketIdWrapTest extends ClusterScenario {
    private static final int IDS = 64;

    private SimClient subscriber;
    private SimClient publisher;

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes));
        for (SimNode node : cluster.nodes()) {
            node.onBoot(() -> node.process().setBatchLimits(standard -> standard == 65_535 ? IDS : standard));
        }
        cluster.start();
        subscriber = new SimClient(cluster, "subscriber", false).withMqtt5(16).withLatency(100_000);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        publisher = clean("publisher", 1);
    }

    /** Queues "first", and then messages up to "lap", which gets the same packet identifier. */
    private void queueOneLap(QoS ofFirst) {
        subscriber.disconnect();
        settle();
        publisher.publish("t", "first", ofFirst);
        IntStream.range(2, IDS).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_LEAST_ONCE));
        // it waits until the earlier acknowledgements are committed, so "lap" has no other reason to
        publisher.publish("t", "last", QoS.EXACTLY_ONCE);
        publish(publisher, "t", "lap");
    }

    private void drainUpToLap() {
        connect(subscriber, 1);
        until("the others have arrived", () -> subscriber.deliveries().size() == IDS);
        settle();
        assertThat(subscriber.received()).doesNotContain("lap");
    }

    private void expectLapOnceAfterFailover() {
        cluster.node(1).losePower();
        subscriber.drop(false);
        until("node 1 is declared down", () -> incarnation(1) == null);
        subscriber.acknowledgeManually(message -> acknowledge(subscriber, message));
        subscriber.withholdPubComp(false);
        connect(subscriber, 2);
        settle();
        assertThat(subscriber.received()).containsOnlyOnce("lap");
        assertThat(subscriber.isQuiet()).isTrue();
    }

    @Test
    void retransmissionsKeepTheirOrder() {
        start(1);
        subscriber.acknowledgeManually(message -> {});
        queueOneLap(QoS.AT_LEAST_ONCE);
        connect(subscriber, 1);
        settle();
        List<String> sent = subscriber.received();

        connect(subscriber, 1);
        settle();

        assertThat(subscriber.received()).hasSize(32).endsWith(sent.toArray(String[]::new));
    }

    @Test
    void recoveryQueuesAMessageWhoseIdentifierIsInFlight() {
        start(3);
        subscriber.acknowledgeManually(message -> {
            if (!SimClient.text(message.payload()).equals("first")) {
                acknowledge(subscriber, message);
            }
        });
        queueOneLap(QoS.AT_LEAST_ONCE);
        drainUpToLap();

        expectLapOnceAfterFailover();
    }

    @Test
    void recoveryDoesNotTakeAQueuedMessageForAReleasedOne() {
        start(3);
        subscriber.withholdPubComp(true);
        queueOneLap(QoS.EXACTLY_ONCE);
        drainUpToLap();

        expectLapOnceAfterFailover();
    }

    @Test
    void anIdentifierIsNotReusedBeforeItsReleaseIsCommitted() {
        start(3);
        subscriber.withholdPubComp(true);
        queueOneLap(QoS.EXACTLY_ONCE);
        drainUpToLap();
        cluster.network().cutLanes(1, 2);
        cluster.network().cutLanes(1, 3);
        subscriber.withholdPubComp(false);
        settle();

        expectLapOnceAfterFailover();
    }
}
