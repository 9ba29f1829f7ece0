package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Moves sessions with queued messages over narrow links of a healthy cluster, and counts the bytes sent per byte moved. */
final class TransferCheck {
    /** Counted when the check has run. */
    static final String MEASURED = "[bytes per byte moved counted on a narrow link]";

    private static final int SESSIONS = 4;
    private static final int MESSAGES = 8;
    private static final int MESSAGE_BYTES = 8000;
    private static final long SETTLE_MILLIS = 1000;

    private TransferCheck() {}

    /** Each replica may get the data once. As much again is allowed for overhead and cancelled transfers. */
    static void run(SimCluster cluster, Dice dice) {
        List<SimClient> clients = queueMessages(cluster);
        long idleStart = cluster.network().sentBytes();
        cluster.scheduler().runFor(SETTLE_MILLIS);
        long startBytes = cluster.network().sentBytes();
        long startMillis = cluster.scheduler().millis();

        Runnable widen = cluster.network().limitBandwidth(dice.pick(List.of(64 << 10, 128 << 10, 256 << 10)));
        clients.forEach(client ->
                client.connect(cluster.node(dice.between(2, cluster.nodes().size()))));
        cluster.await(
                "the sessions have moved over a narrow link",
                () -> clients.stream().allMatch(client -> client.deliveries().size() >= MESSAGES));
        // what is still queued counts too
        widen.run();
        cluster.scheduler().runFor(SETTLE_MILLIS);

        long heartbeats = (startBytes - idleStart) * (cluster.scheduler().millis() - startMillis) / SETTLE_MILLIS;
        long sent = cluster.network().sentBytes() - startBytes - heartbeats;
        long moved = (long) SESSIONS * MESSAGES * MESSAGE_BYTES;
        if (sent > moved * (cluster.settings().policy().replicas() + 1)) {
            throw new AssertionError("flooded: " + sent + " bytes were sent to move " + moved);
        }
        cluster.coverage().add(MEASURED);
    }

    private static List<SimClient> queueMessages(SimCluster cluster) {
        SimClient publisher = new SimClient(cluster, "transfer-publisher", true).withLatency(100);
        publisher.connect(cluster.node(1));
        List<SimClient> clients = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            SimClient client = new SimClient(cluster, "transfer" + i, false).withLatency(100);
            clients.add(client);
            client.connect(cluster.node(1));
            client.subscribe(client.id(), QoS.AT_LEAST_ONCE);
            cluster.await("the transfer check has subscribed", client::isQuiet);
            client.disconnect();
            for (int n = 0; n < MESSAGES; n++) {
                publisher.publish(new SimClient.Published(
                        client.id(), client.id() + " " + n, QoS.AT_LEAST_ONCE, false, MESSAGE_BYTES));
            }
            cluster.await("the transfer check has published", publisher::isQuiet);
        }
        cluster.scheduler().runFor(SETTLE_MILLIS);
        return clients;
    }
}
