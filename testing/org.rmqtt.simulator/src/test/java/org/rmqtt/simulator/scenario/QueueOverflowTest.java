package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A full queue drops its oldest message, wherever that is. */
class QueueOverflowTest extends ClusterScenario {
    @Test
    void aBurstDisplacesMoreThanTheMessagesThatAreBeingRead() {
        create(1, new SimCluster.Settings(1, Duration.ofSeconds(5), 256 << 10, 256 << 20))
                .start();
        SimClient subscriber =
                new SimClient(cluster, "subscriber", false).withMqtt5(1).withMaxQueued(2);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        settle();
        clean("publisher", 1).publish(new SimClient.Published("t", "on disk", QoS.AT_LEAST_ONCE, false, 100_000));
        settle();
        terminate(1);
        cluster.start();
        SimClient publisher = clean("publisher", 1);
        cluster.node(1).process().setStalled("rmqtt-journal-read", true);
        connect(subscriber, 1);

        List<String> texts = IntStream.range(0, 8).mapToObj(i -> "m" + i).toList();
        texts.forEach(text -> publisher.publish("t", text, QoS.AT_LEAST_ONCE));
        settle();
        assertThat(subscriber.received()).isEmpty();
        cluster.node(1).process().setStalled("rmqtt-journal-read", false);

        expect(subscriber, "m5", "m6", "m7");
    }

    /** An offline subscriber on node 2, whose journal has an acknowledged message and one with QoS 0, and is not read. */
    private SimClient withQos0OnDisk(int maxQueued) {
        create(1, new SimCluster.Settings(3, Duration.ofSeconds(5), 256 << 10, 256 << 20))
                .start();
        SimClient subscriber = new SimClient(cluster, "subscriber", false).withMaxQueued(maxQueued);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        settle();
        SimClient publisher = clean("publisher", 1);
        publisher.publish(new SimClient.Published("t", "first", QoS.AT_LEAST_ONCE, false, 20_000));
        publisher.publish("t", "best effort", QoS.AT_MOST_ONCE);
        settle();
        cluster.node(2).process().setStalled("rmqtt-journal-read", true);
        connect(subscriber, 2);
        subscriber.disconnect();
        settle();
        assertThat(subscriber.received()).isEmpty();
        return subscriber;
    }

    @Test
    void qos0MessagesInABacklogDisplaceNoAcknowledgedOneAtTheNextMove() {
        SimClient subscriber = withQos0OnDisk(80);
        SimClient publisher = clean("publisher", 1);
        IntStream.range(1, 80)
                .forEach(i ->
                        publisher.publish(new SimClient.Published("t", "m" + i, QoS.AT_LEAST_ONCE, false, 20_000)));
        until("the queue is full", publisher::isQuiet);
        settle();
        subscriber.connect(cluster.node(
                cluster.log().state().client("subscriber").inbox().copies().contains(3L) ? 1 : 3));
        cluster.scheduler().runFor(200);
        cluster.node(2).process().setStalled("rmqtt-journal-read", false);

        until("the last one arrives", () -> subscriber.hasReceived("m79"));
        assertThat(subscriber.received()).startsWith("first");
    }

    @Test
    void qos0MessagesThatAMoveHasLeftOnDiskDisplaceNoAcknowledgedOne() {
        SimClient subscriber = withQos0OnDisk(2);

        clean("publisher", 1).publish("t", "second", QoS.AT_LEAST_ONCE);
        settle();
        cluster.node(2).process().setStalled("rmqtt-journal-read", false);
        connect(subscriber, 2);

        expect(subscriber, "first", "best effort", "second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDroppedMessageDoesNotReturnWhenItsSenderForwardsItToTheNextPrimary(boolean crashes) {
        create(1, SimCluster.Settings.of(3)).start();
        SimClient subscriber = new SimClient(cluster, "subscriber", false).withMaxQueued(2);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        settle();
        long follower =
                cluster.log().state().client("subscriber").inbox().copies().contains(2L) ? 2 : 3;
        long sender = 5 - follower;
        SimClient publisher = clean("publisher", sender);
        Runnable heal = cluster.network().cutLanes(1, sender);
        IntStream.range(0, 3).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_LEAST_ONCE));
        cluster.scheduler().runFor(200);
        assertThat(publisher.acknowledged()).isEmpty();

        if (crashes) {
            cluster.node(1).kill();
        }
        subscriber.connect(cluster.node(follower));
        until("the publisher is acknowledged", publisher::isQuiet);
        heal.run();

        expect(subscriber, "m1", "m2");
    }

    @Test
    void norDoesOneThatWasDroppedWhileTheSessionWasBeingRecovered() {
        create(1, SimCluster.Settings.of(5)).start().network().setSpikes(false);
        SimClient subscriber =
                new SimClient(cluster, "subscriber", false).withMaxQueued(2).withLatency(100);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        List<Long> copies =
                List.copyOf(cluster.log().state().client("subscriber").inbox().copies());
        long[] others = LongStream.rangeClosed(1, 5)
                .filter(node -> !copies.contains(node))
                .toArray();
        SimClient publisher = new SimClient(cluster, "publisher", true).withLatency(100);
        connect(publisher, others[1]);
        subscribe(clean("other", others[0]), "other", QoS.AT_LEAST_ONCE);
        publish(publisher, "other", "opens the lane");
        settle();
        subscriber.acknowledgeManually(message -> {});
        copies.forEach(node -> setStalled(node, true));
        cluster.network().cutLanes(others[0], others[1]);
        subscriber.connect(cluster.node(others[0]));
        cluster.scheduler().runFor(100);
        IntStream.range(0, 3).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_LEAST_ONCE));
        cluster.scheduler().runFor(100);
        copies.forEach(node -> setStalled(node, false));
        until("the newer messages arrive", () -> subscriber.hasReceived("m2"));
        cluster.scheduler().runFor(100);
        assertThat(publisher.acknowledged()).hasSize(1);

        cluster.node(others[0]).kill();
        // the sender forwards again only after the next recovery
        setStalled(others[1], true);
        connect(subscriber, 1);
        setStalled(others[1], false);
        until("the publisher is acknowledged", publisher::isQuiet);
        settle();

        assertThat(subscriber.received()).containsOnly("m1", "m2");
    }
}
