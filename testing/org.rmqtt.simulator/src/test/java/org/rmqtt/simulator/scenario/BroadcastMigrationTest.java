package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.state.InnerIds;

/** A broadcast cluster becomes a Raft cluster, one node after the other. */
class BroadcastMigrationTest extends BroadcastScenario {
    @Seeded
    void nothingIsLostOnTheWayToARaftCluster(long seed) {
        startBroadcast(seed);
        SimClient publisher = persistent("publisher", 1);
        SimClient subscriber = persistent("subscriber", 2);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);

        leave(1);
        publish(publisher, "t", "1");
        // node 1 needs a second voter for a quorum
        leave(3);
        found(node -> cluster.node(node).startPlugin(), 3L, 1L);
        publish(publisher, "t", "2");
        assertThat(subscriber.received()).isEmpty();
        assertThat(cluster.log().state().client(InnerIds.link(1, 2))).isNotNull();
        join(2);

        expect(subscriber, "1", "2");
        until("the queue has ended", () -> broker(1).registry().get(InnerIds.link(1, 2)) == null);
        publish(publisher, "t", "3");
        expect(subscriber, "1", "2", "3");
    }
}
