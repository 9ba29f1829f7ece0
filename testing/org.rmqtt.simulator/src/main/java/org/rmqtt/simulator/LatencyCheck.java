package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Checks that a healthy, idle cluster forwards messages at once. Otherwise periodic retries and other traffic would hide a missing flush. */
final class LatencyCheck {
    /** Several round trips of the slowest network, and less than the interval of the lanes' retries. */
    private static final long BOUND_MILLIS = 200;

    private static final int PUBLISHERS = 3;
    private static final String TOPIC = "latency";

    private LatencyCheck() {}

    /** Publishers on one loop send a message each, a millisecond apart, so that the later ones wait to share a frame. */
    static void run(SimCluster cluster) {
        SimClient subscriber =
                connect(cluster, "latency-subscriber", cluster.nodes().size());
        subscriber.subscribe(TOPIC, QoS.AT_LEAST_ONCE);
        List<SimClient> clients = new ArrayList<>();
        for (int i = 0; i < PUBLISHERS; i++) {
            clients.add(connect(cluster, "latency-publisher" + i, 1));
        }
        clients.add(subscriber);
        cluster.await("the latency check is connected", () -> clients.stream().allMatch(SimClient::isQuiet));
        // a single spike may be as long as the bound
        cluster.network().setSpikes(false);
        for (SimClient publisher : clients.subList(0, PUBLISHERS)) {
            publisher.publish(TOPIC, publisher.id(), QoS.AT_LEAST_ONCE);
            cluster.scheduler().runFor(1);
        }
        if (!cluster.scheduler().runUntil(() -> clients.stream().allMatch(SimClient::isQuiet), BOUND_MILLIS)) {
            throw new AssertionError("slow: a PUBACK of an idle cluster took more than " + BOUND_MILLIS + " ms");
        }
        cluster.network().setSpikes(true);
        clients.forEach(SimClient::disconnect);
    }

    private static SimClient connect(SimCluster cluster, String id, long node) {
        SimClient client = new SimClient(cluster, id, true).withLatency(100);
        client.connect(cluster.node(node), 0);
        return client;
    }
}
