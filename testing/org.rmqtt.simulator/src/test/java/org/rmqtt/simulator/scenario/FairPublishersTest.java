package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A flood pauses its own publisher, and leaves little ahead of the messages of others. */
class FairPublishersTest extends ClusterScenario {
    private void start(int nodes) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(60), 256 << 20, 1 << 30))
                .start();
    }

    private SimClient nearby(String id) {
        SimClient client = new SimClient(cluster, id, true).withLatency(200);
        connect(client, 1);
        return client;
    }

    private void offlineSubscriber(String id, String filter) {
        SimClient client = persistent(id, 1);
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        client.disconnect();
    }

    @Test
    void aLightPublisherOvertakesAFloodToASlowNode() {
        start(3);
        SimClient reader = clean("reader", 2);
        subscribe(reader, "t", QoS.AT_MOST_ONCE);
        SimClient heavy = nearby("heavy");
        SimClient light = nearby("light");
        setStalled(2, true);
        IntStream.range(0, 2000).forEach(i -> heavy.publish("t", "heavy" + i, QoS.AT_MOST_ONCE));
        cluster.scheduler().runFor(200);
        IntStream.range(0, 10).forEach(i -> light.publish("t", "light" + i, QoS.AT_MOST_ONCE));
        light.publish("local", "not paused", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(200);
        assertThat(light.isQuiet()).as("its last message is acknowledged").isTrue();
        setStalled(2, false);
        until("nothing is dropped", () -> reader.deliveries().size() == 2010);
        assertThat(reader.received().indexOf("light9")).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {125, 250})
    void aDistantNodeDoesNotDelayABurstToALocalSubscriber(int distanceMillis) {
        start(3);
        SimClient remote = clean("remote", 2);
        subscribe(remote, "t", QoS.AT_MOST_ONCE);
        SimClient local = nearby("local");
        subscribe(local, "t", QoS.AT_MOST_ONCE);
        SimClient publisher = nearby("publisher");
        cluster.network().setDistanceMillis(distanceMillis);

        // the first burst has to measure the new distance
        for (int millis : new int[] {9 * distanceMillis, 50}) {
            int total = local.deliveries().size() + 3000;
            IntStream.range(total - 3000, total).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_MOST_ONCE));
            cluster.scheduler().runFor(millis);
            assertThat(local.deliveries().size()).isEqualTo(total);
            until("the other node has all", () -> remote.deliveries().size() == total);
            cluster.scheduler().runFor(5000);
        }
    }

    @Test
    void delayedMessagesThatAreDueTogetherWaitForASlowNode() {
        start(3);
        SimClient reader = clean("reader", 2);
        subscribe(reader, "t", QoS.AT_MOST_ONCE);
        SimClient planner = nearby("planner");
        settle();
        IntStream.range(0, 1000).forEach(i -> planner.publish("$delayed/5/t", "m" + i, QoS.AT_MOST_ONCE));
        cluster.scheduler().runFor(4950);
        setStalled(2, true);
        cluster.scheduler().runFor(300);
        assertThat(broker(1).counters().sum(Counter.FORWARDED)).isBetween(1L, 200L);

        cluster.scheduler().runFor(2000);
        assertThat(broker(1).counters().sum(Counter.FORWARDED))
                .as("the wait ends")
                .isEqualTo(1000);
        setStalled(2, false);
        until("nothing is dropped", () -> reader.deliveries().size() == 1000);
    }

    @ParameterizedTest
    @CsvSource({"1," + Steps.UNREPLICATED_OFFLINE_DELIVERY, "3," + Steps.OFFLINE_DELIVERY})
    void aFanOutIsChargedForPersistingToOfflineSessions(int nodes, long stepsPerSession) {
        start(nodes);
        IntStream.range(0, 300).forEach(i -> offlineSubscriber("device" + i, "t"));
        settle();
        SessionLoop loop = cluster.node(1).process().all().get(0);
        LoopDelivery delivery = broker(1).nodeDelivery().on(loop);
        long steps = await(CompletableFuture.supplyAsync(
                () -> {
                    delivery.route(message(Origin.Kind.ADMIN, 1, "m", QoS.AT_LEAST_ONCE));
                    return delivery.takeWork();
                },
                loop));
        assertThat(steps).isStrictlyBetween(300 * stepsPerSession, 2 * 300 * stepsPerSession);
    }

    @Test
    void aSilentNodeDoesNotPauseAPublisherUntilItsLaneIsFull() {
        start(3);
        subscribe(clean("reader", 2), "t", QoS.AT_MOST_ONCE);
        SimClient publisher = nearby("publisher");
        setStalled(2, true);
        IntStream.range(0, 2000).forEach(i -> publisher.publish("t", "m" + i, QoS.AT_MOST_ONCE));
        settle();
        assertThat(broker(1).counters().sum(Counter.FORWARDED)).isEqualTo(2000);
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST_ONCE, false", "AT_MOST_ONCE, true"})
    void aPublisherHasFourMegabytesAheadOfOthersInTheJournal(QoS qos, boolean retain) {
        start(1);
        offlineSubscriber("offline", "t/#");
        SimClient witness = nearby("witness");
        subscribe(witness, "t/#", QoS.AT_MOST_ONCE);
        SimClient heavy = nearby("heavy");
        settle();
        cluster.node(1).disk().setSlow(20_000);
        IntStream.range(0, 8)
                .forEach(i -> heavy.publish(new SimClient.Published("t/" + i, "m" + i, qos, retain, 1 << 20)));
        cluster.scheduler().runFor(100);
        assertThat(witness.deliveries()).as("1 MB for each of two recipients").hasSize(2);
        cluster.node(1).disk().setSlow(0);
        until("the rest follows", () -> witness.deliveries().size() == 8);
    }

    @Test
    void aSmallChangeIsReplicatedBeforeTheBacklogOfOtherSessions() {
        start(2);
        IntStream.range(0, 150).forEach(i -> offlineSubscriber("device" + i, "firmware"));
        offlineSubscriber("reader", "t");
        SimClient heavy = nearby("heavy");
        SimClient light = nearby("light");
        cluster.node(2).disk().setSlow(200);
        heavy.publish(new SimClient.Published("firmware", "image", QoS.AT_LEAST_ONCE, false, 256 << 10));
        cluster.scheduler().runFor(20);
        light.publish("t", "small", QoS.AT_LEAST_ONCE);
        until("the small message is acknowledged", light::isQuiet);
        cluster.scheduler().runFor(50);
        assertThat(heavy.isQuiet()).isFalse();
        until("the large one is acknowledged", heavy::isQuiet);
    }
}
