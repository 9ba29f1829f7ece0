package org.rmqtt.simulator;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * Gives some nodes quotas that the workload reaches. After the faults it floods an offline session from another node. The quota must hold, every
 * message must be answered, a node that cannot write must hand the session over, and draining must free the node.
 */
final class QuotaCheck {
    private static final String NAME = "hoarder";
    private static final List<Integer> QUOTAS = List.of(256 << 10, 384 << 10, 512 << 10, 1 << 20);
    private static final int MESSAGES_PER_QUOTA = 64;
    private static final long TIMEOUT_MILLIS = 30_000;

    private final SimCluster cluster;
    private final Dice dice;
    private final SimNode small;

    /** Before the nodes start. */
    QuotaCheck(SimCluster cluster, Dice dice) {
        this.cluster = cluster;
        this.dice = dice;
        this.small = dice.pick(cluster.nodes());
        for (SimNode node : cluster.nodes()) {
            if (node.equals(small) || dice.oneIn(4)) {
                node.setQuota(dice.pick(QUOTAS));
            }
        }
    }

    void run() {
        cluster.note("QUOTA of node" + small.id() + ": " + small.quotaBytes() + " bytes");
        List<SimNode> others =
                cluster.nodes().stream().filter(node -> !node.equals(small)).toList();
        others.forEach(node -> node.setQuota(cluster.settings().journalBytes()));
        // a report that a spike delays would let in more than such a small reserve holds
        cluster.network().setSpikes(false);
        SimClient subscriber = new SimClient(cluster, NAME, false).withLatency(1000);
        subscriber.subscribe(NAME, dice.pick(List.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE)));
        connect(subscriber, dice.oneIn(2) ? small : dice.pick(others));
        subscriber.disconnect();
        SimClient publisher =
                new SimClient(cluster, "flooder", true).withMqtt5(16).withLatency(1000);
        connect(publisher, dice.pick(others));
        if (dice.oneIn(3)) {
            failWrites(publisher);
        } else {
            flood(publisher);
        }
        connect(subscriber, owner());
        await(
                "not drained: an acknowledged message is missing",
                () -> publisher.acknowledged().stream().allMatch(message -> subscriber.hasReceived(message.text())));
        await("not recovered: the drained node is still full", () -> !small.isStorageFull());
    }

    private void flood(SimClient publisher) {
        for (int i = 0;
                i < MESSAGES_PER_QUOTA && publisher.publications().stream().noneMatch(Publication::isRefused);
                i++) {
            publishTwo(publisher);
            // the messages in flight, and the ballast
            if (small.disk().size() > small.quotaBytes() * 5 / 4) {
                throw new AssertionError("quota exceeded: node %d stores %d of %d bytes"
                        .formatted(small.id(), small.disk().size(), small.quotaBytes()));
            }
        }
    }

    private void failWrites(SimClient publisher) {
        publishTwo(publisher);
        small.disk().setFull(true);
        publishTwo(publisher);
        await("not handed over: the session is on a node that cannot write", () -> !owner().equals(small));
        small.disk().setFull(false);
    }

    private void publishTwo(SimClient publisher) {
        for (QoS qos : List.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE)) {
            publisher.publish(new Published(
                    NAME,
                    "flood " + publisher.publications().size(),
                    qos,
                    false,
                    (int) small.quotaBytes() / MESSAGES_PER_QUOTA));
        }
        await("no answer: a publisher on a healthy node waits for a full one", publisher::isQuiet);
    }

    private SimNode owner() {
        return cluster.node(cluster.log().state().client(NAME).owner().id());
    }

    private void connect(SimClient client, SimNode node) {
        client.connect(node);
        await("not served: " + client.id() + " on node " + node.id(), client::isQuiet);
    }

    private void await(String violation, BooleanSupplier condition) {
        if (!cluster.scheduler().runUntil(condition, TIMEOUT_MILLIS)) {
            throw new AssertionError(violation);
        }
    }
}
