package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A node finds damage while it sends an inbox. The new primary lags behind the log, and still takes it for a replica. */
class DamagedTransferTest extends ClusterScenario {
    @Seeded
    void aDamagedReplicaDoesNotFinishItsAnswer(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(5), 256 << 10, 256 << 20))
                .start();
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        SimClient publisher = clean("publisher", 1);
        List<String> texts = IntStream.range(0, 60).mapToObj(i -> "m" + i + ".").toList();
        texts.forEach(text -> publisher.publish(new SimClient.Published("t", text, QoS.AT_LEAST_ONCE, false, 3500)));
        until("all are acknowledged", publisher::isQuiet);
        settle();
        long intact =
                cluster.log().state().client("subscriber").inbox().copies().contains(2L) ? 2 : 3;
        long next = intact == 2 ? 3 : 2;
        long store = storeOfNode1();
        cluster.expectDamage();
        cluster.node(1).disk().flipInside("m45.");

        // the intact replica would answer first
        stallLoops(intact, true);
        subscriber.connect(cluster.node(next));
        until(
                "the session has moved",
                () -> broker(next)
                                .cluster()
                                .stateMachine()
                                .client("subscriber")
                                .owner()
                                .id()
                        == next);
        cluster.node(next).applier().setStalled(true);
        // a timer, because this thread does not continue while node 1 blocks in its shutdown
        cluster.scheduler().afterMillis(1000, () -> {
            cluster.node(next).applier().setStalled(false);
            stallLoops(intact, false);
        });
        until(
                "node 1 is back with a new storage",
                () -> storeOfNode1() != store && cluster.node(1).isReady());

        connect(subscriber, next);
        until("the last message has arrived", () -> subscriber.hasReceived("m59."));
        assertThat(subscriber.received()).containsAll(texts);
    }

    private long storeOfNode1() {
        return cluster.log().state().with(state -> state.store(1));
    }

    private void stallLoops(long node, boolean isStalled) {
        var process = cluster.node(node).process();
        process.all().forEach(loop -> process.loop(loop.index()).thread().setStalled(isStalled));
    }
}
