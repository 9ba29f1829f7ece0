package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.stream.LongStream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Seven nodes, of which the first three vote. */
class NonVotersTest extends ClusterScenario {
    @Seeded
    void theClusterSurvivesTheLossOfAllNonVoters(long seed) {
        create(seed, SimCluster.Settings.of(7)).log().limitVoters(3);
        cluster.start();
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        publish(clean("early", 7), "t", "before");

        LongStream.rangeClosed(4, 7).forEach(node -> cluster.node(node).kill());

        until(
                "the non-voters are declared down",
                () -> LongStream.rangeClosed(4, 7).allMatch(node -> incarnation(node) == null));
        publish(clean("late", 2), "t", "after");
        expect(subscriber, "before", "after");
    }

    @Seeded
    void theSessionOfANonVoterFailsOver(long seed) {
        create(seed, SimCluster.Settings.of(7)).log().limitVoters(3);
        cluster.start();
        SimClient subscriber = persistent("subscriber", 7);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);

        cluster.node(7).losePower();
        publish(clean("publisher", 6), "t", "queued");

        assertThat(connect(subscriber, 5)).isTrue();
        expect(subscriber, "queued");
    }
}
