package org.rmqtt.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNetwork;

/** What a seed decides for any workload: the cluster and the schedule of faults. */
final class Draws {
    /** All faults begin within this time. */
    static final int WORKLOAD_MILLIS = 20_000;

    private static final long LEAD_MILLIS = 500;

    private static final List<ReplicaPolicy> POLICIES =
            List.of(ReplicaPolicy.DEFAULT, ReplicaPolicy.DEFAULT, new ReplicaPolicy(3, 2), new ReplicaPolicy(2, 1));

    private Draws() {}

    /** A quarter of the clusters have every key unset. Their machines may still be small. */
    static SimCluster cluster(Dice dice) {
        int nodes = dice.pick(List.of(1, 3, 3, 3, 3, 3, 3, 4, 5, 5));
        boolean isUnset = dice.oneIn(4);
        SimCluster.Settings settings = new SimCluster.Settings(
                nodes,
                Duration.ofMillis(dice.pick(List.of(2000, 5000))),
                dice.pick(List.of(256 << 10, 256 << 10, 512 << 10, 1 << 20, 64 << 20)),
                dice.oneIn(3) ? 32 << 20 : 256 << 20,
                dice.pick(POLICIES).forMembers(nodes),
                Limits.draw(dice));
        SimCluster cluster =
                isUnset ? SimCluster.withDefaults(dice.next(), settings) : new SimCluster(dice.next(), settings);
        cluster.scheduler().setJitterMicros(dice.pick(List.of(20, 100, 1000)));
        cluster.network().limitBandwidth(dice.pick(List.of(4L << 20, 100L << 20, SimNetwork.UNLIMITED)));
        if (!isUnset && dice.oneIn(3)) {
            cluster.nodes().forEach(node -> node.setZone(dice.pick(List.of("a", "b", "c", ""))));
        }
        return cluster;
    }

    /** A random subset of some kinds. */
    static List<FaultKind> swarm(Dice dice, Set<FaultKind> kinds, int nodes) {
        List<FaultKind> swarm = new ArrayList<>(EnumSet.copyOf(kinds));
        FaultKind always = dice.pick(swarm);
        swarm.removeIf(kind -> kind != always && dice.oneIn(2));
        if (nodes == 1) {
            Set<FaultKind> beyond = FaultBudget.beyondOneNode(swarm);
            swarm.replaceAll(kind -> beyond.contains(kind) ? FaultKind.PAUSE : kind);
        }
        return swarm;
    }

    static List<Fault> faults(Dice dice, List<FaultKind> swarm, int nodes) {
        List<Fault> faults = new ArrayList<>();
        long start = 0;
        int target = 0;
        for (int i = dice.between(2, 8); i > 0; i--) {
            // a fault often hits while the cluster is still reacting to the one before
            start = dice.oneIn(3) ? (start + dice.below(3000)) % WORKLOAD_MILLIS : dice.below(WORKLOAD_MILLIS);
            long duration = dice.between(1, dice.pick(List.of(100, 2000, 8000, 15_000)));
            target = dice.oneIn(2) ? target : dice.below(nodes);
            FaultKind kind = dice.pick(swarm);
            if (kind == FaultKind.HUNG_DISK || kind == FaultKind.DEGRADED_DISK) {
                // around node.disk_timeout and beyond
                duration += dice.between(3000, 14_000);
            }
            faults.add(new Fault(kind, start + LEAD_MILLIS, duration, target, dice.next()));
        }
        if (swarm.contains(FaultKind.SLOW_DISK) && dice.oneIn(2)) {
            faults.add(new Fault(FaultKind.SLOW_DISK, LEAD_MILLIS, WORKLOAD_MILLIS, target, dice.next()));
        }
        return faults;
    }
}
