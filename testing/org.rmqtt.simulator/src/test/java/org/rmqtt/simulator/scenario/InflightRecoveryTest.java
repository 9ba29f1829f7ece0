package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A client that has received a QoS 2 message gets its PUBREL, even if the message expires during a failover. */
class InflightRecoveryTest extends ClusterScenario {
    private static final int RECEIVE_MAXIMUM = 4;
    private static final int EXPIRY_SECONDS = 5;

    private SimClient subscriber;
    private SimClient publisher;

    private void start(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        subscriber = new SimClient(cluster, "subscriber", false).withMqtt5(RECEIVE_MAXIMUM);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        publisher = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(publisher, 2);
    }

    private void publishExpiring() {
        publisher.publish(new Published("t", "expiring", QoS.EXACTLY_ONCE, false, 0, EXPIRY_SECONDS));
        until("all messages are acknowledged", publisher::isQuiet);
    }

    private void cutReplication() {
        cluster.network().cutLanes(1, 2);
        cluster.network().cutLanes(1, 3);
    }

    private void failOverAfterExpiry() {
        settle();
        cluster.node(1).losePower();
        subscriber.drop(false);
        cluster.scheduler().runFor(2000L * EXPIRY_SECONDS);

        assertThat(connect(subscriber, 2)).isTrue();
        settle();
        assertThat(subscriber.isQuiet()).as(subscriber.describe()).isTrue();
    }

    @Seeded
    void theFollowerHasMissedTheConnection(long seed) {
        start(seed);
        subscriber.disconnect();
        settle();
        publishExpiring();

        cutReplication();
        connect(subscriber, 1);

        failOverAfterExpiry();
    }

    @Seeded
    void theFollowerHasMissedTheAcknowledgementsOfEarlierMessages(long seed) {
        start(seed);
        subscriber.disconnect();
        settle();
        int earlier = 50 * RECEIVE_MAXIMUM;
        for (int i = 0; i < earlier; i++) {
            publisher.publish("t", "earlier " + i, QoS.AT_LEAST_ONCE);
        }
        publishExpiring();

        connect(subscriber, 1);
        until("most messages have arrived", () -> subscriber.deliveries().size() >= earlier - 3 * RECEIVE_MAXIMUM);
        cutReplication();

        failOverAfterExpiry();
    }

    @Seeded
    void theMessagesInFlightDoNotFitIntoMemoryAfterARestart(long seed) {
        SimCluster.Settings standard = SimCluster.Settings.of(1);
        create(seed, new SimCluster.Settings(1, standard.downTimeout(), 256 << 10, standard.journalBytes()))
                .start();
        List<SimClient> subscribers = IntStream.range(0, 12)
                .mapToObj(i -> new SimClient(cluster, "subscriber" + i, false)
                        .withMqtt5(RECEIVE_MAXIMUM)
                        .withLatency(50_000))
                .toList();
        for (SimClient each : subscribers) {
            connect(each, 1);
            subscribe(each, "t", QoS.EXACTLY_ONCE);
        }
        publisher = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(publisher, 1);
        publisher.publish(new Published("t", "expiring", QoS.EXACTLY_ONCE, false, 70_000, EXPIRY_SECONDS));
        until("all have the message", () -> subscribers.stream().allMatch(each -> each.hasReceived("expiring")));
        cluster.node(1).kill();
        cluster.scheduler().runFor(2000L * EXPIRY_SECONDS);
        cluster.node(1).start();
        until("the node is ready", cluster.node(1)::isReady);

        subscribers.forEach(each -> assertThat(connect(each, 1)).isTrue());
        settle();

        subscribers.forEach(
                each -> assertThat(each.isQuiet()).as(each.describe()).isTrue());
    }

    /** With some seeds, the message behind the expiring ones is the one that is reserved. */
    @Seeded
    void aReservedMessageIsFirstSentWithoutDup(long seed) {
        start(seed);
        subscriber.disconnect();
        settle();
        for (int i = 0; i < 60; i++) {
            publisher.publish(new Published("t", "m" + i, QoS.EXACTLY_ONCE, false, 0, EXPIRY_SECONDS));
            cluster.scheduler().runFor(15);
        }
        publisher.publish("t", "lasting", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(4200);
        cluster.nodes().forEach(node -> node.disk().setSlow(600));
        connect(subscriber, 1);

        until("the last message arrives", () -> subscriber.hasReceived("lasting"));
        assertThat(subscriber.deliveries())
                .noneMatch(each -> each.dup() && each.text().equals("lasting"));
    }

    @Seeded
    void theQueueExpiresFasterThanItsDropsAreCommitted(long seed) {
        start(seed);
        subscriber.disconnect();
        settle();
        for (int i = 0; i < 400; i++) {
            publisher.publish(new Published("t", "m" + i, QoS.EXACTLY_ONCE, false, 0, EXPIRY_SECONDS));
            cluster.scheduler().runFor(15);
        }
        cluster.nodes().forEach(node -> node.disk().setSlow(600));

        connect(subscriber, 1);
        until("a message arrives", () -> !subscriber.deliveries().isEmpty());
        for (SimNode node : cluster.nodes()) {
            node.losePower();
            node.disk().setSlow(0);
        }
        cluster.start();

        failOverAfterExpiry();
    }
}
