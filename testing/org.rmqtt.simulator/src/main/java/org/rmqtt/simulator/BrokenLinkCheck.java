package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * Cuts one link of a healthy cluster, and does not heal it until all clients are served again. That may take twice
 * {@code node_down_timeout}.
 */
final class BrokenLinkCheck {
    /** The round trips of a slow client and a slow network. */
    private static final long ROUND_TRIPS_MILLIS = 1000;

    private final SimCluster cluster;
    private final Workload workload;
    private final Dice dice;

    BrokenLinkCheck(SimCluster cluster, Workload workload, Dice dice) {
        this.cluster = cluster;
        this.workload = workload;
        this.dice = dice;
    }

    /** With a shorter timeout, the bound is less than an election and the log's retry of a lost proposal take. */
    static boolean appliesTo(SimCluster.Settings settings) {
        return settings.nodes() > 2 && settings.downTimeout().compareTo(ClusterSettings.DEFAULT.nodeDownTimeout()) >= 0;
    }

    void run() {
        List<Runnable> repairs = cut();
        long bound = 2 * cluster.settings().downTimeout().toMillis();
        List<SimClient> waiting = new ArrayList<>(workload.publishOnEach());
        cluster.scheduler().runFor(bound);
        for (SimNode node : cluster.nodes()) {
            SimClient newcomer = new SimClient(cluster, "newcomer" + node.id(), true);
            workload.publishOnce(newcomer, QoS.AT_LEAST_ONCE);
            newcomer.connect(node);
            waiting.add(newcomer);
        }
        cluster.scheduler().runUntil(() -> waiting.stream().allMatch(SimClient::isQuiet), ROUND_TRIPS_MILLIS);
        for (SimClient client : waiting) {
            if (!client.isQuiet()) {
                throw new AssertionError("not served: " + bound + " ms after one link was cut, " + client.describe());
            }
        }
        waiting.stream().filter(client -> !workload.clients().contains(client)).forEach(workload::adopt);
        repairs.forEach(Runnable::run);
    }

    private List<Runnable> cut() {
        int nodes = cluster.nodes().size();
        long one = dice.oneIn(2) ? cluster.log().leader() : dice.between(1, nodes);
        long other = (one + dice.below(nodes - 1)) % nodes + 1;
        int ports = dice.below(3);
        List<Runnable> repairs = new ArrayList<>();
        int directions = dice.between(1, 3);
        if ((directions & 1) != 0) {
            cut(one, other, ports, repairs);
        }
        if ((directions & 2) != 0) {
            cut(other, one, ports, repairs);
        }
        if (ports != 0 && dice.oneIn(2)) {
            cluster.network().reset(one, other);
        }
        return repairs;
    }

    private void cut(long from, long to, int ports, List<Runnable> repairs) {
        cluster.note(
                "LINK node%d to node%d is cut: node port %b, Raft port %b".formatted(from, to, ports != 0, ports != 1));
        if (ports != 0) {
            repairs.add(cluster.network().cutLanes(from, to));
        }
        if (ports != 1) {
            repairs.add(cluster.network().cutLog(from, to));
        }
    }
}
