package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimDisk;
import org.rmqtt.simulator.world.SimNetwork;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimVolume;

/**
 * One fault of a schedule.
 *
 * @param startMillis from the start of the workload
 * @param target the index of the node that it hits, unless it hits the leader
 * @param seed decides how it hits, so that leaving out one fault does not change the others
 */
record Fault(FaultKind kind, long startMillis, long durationMillis, int target, long seed) {
    /** Begins the fault; returns what ends it. */
    Runnable begin(SimCluster cluster, FaultBudget budget) {
        Dice dice = new Dice(seed);
        SimNode any = cluster.nodes().get(target);
        SimNode node = dice.oneIn(4) && cluster.log().leader() != 0
                ? cluster.node(cluster.log().leader())
                : any;
        return begin(node, cluster, budget, dice);
    }

    /** The same on a node of the caller's choice. */
    Runnable beginOn(SimNode node, SimCluster cluster, FaultBudget budget) {
        return begin(node, cluster, budget, new Dice(seed));
    }

    private Runnable begin(SimNode node, SimCluster cluster, FaultBudget budget, Dice dice) {
        cluster.note("FAULT " + kind + " begins on node" + node.id() + " for " + durationMillis + " ms");
        return switch (kind) {
            case CRASH ->
                dice.oneIn(4) ? dieInDirectoryChange(node, node::kill, dice) : restart(List.of(node), SimNode::kill);
            case POWER ->
                dice.oneIn(3)
                        ? dieInDirectoryChange(node, node::losePower, dice)
                        : restart(dice.oneIn(4) ? cluster.nodes() : List.of(node), SimNode::losePower);
            case TERMINATE -> restart(List.of(node), SimNode::terminate);
            case WIPE -> loseDisk(budget, node, () -> wipe(node));
            case ROT ->
                dice.oneIn(2)
                        ? rotWhileRunning(budget, node)
                        : loseDisk(budget, node, () -> {
                            node.kill();
                            node.disk().rot(dice.pick(List.of(SimDisk.Rot.values())));
                        });
            case PAUSE -> node.pause();
            case STALL -> stall(node, dice);
            case PARTITION -> partition(cluster, node, dice);
            case SLOW_DISK -> during(on -> node.disk().setSlow(on ? dice.pick(List.of(20, 200, 2000)) : 0));
            case HUNG_DISK -> once(() -> volumes(cluster, node, dice).forEach(volume -> volume.hang(durationMillis)));
            case DEGRADED_DISK -> {
                List<SimVolume> volumes = volumes(cluster, node, dice);
                yield during(on -> volumes.forEach(volume -> volume.setSyncMillis(on ? 1500 : 0)));
            }
            case FULL_DISK -> during(node.disk()::setFull);
            case FAILING_FSYNC -> during(on -> node.disk().setSyncFailures(on ? dice.pick(List.of(10, 50, 100)) : 0));
            case MEMBERSHIP -> removeAndAdd(cluster, budget, node, dice);
            case ONE_WAY ->
                oneWay(cluster.network(), node.id(), dice.pick(cluster.nodes()).id(), dice);
            case NARROW_LINK -> narrow(cluster.network(), node.id(), dice);
            case CLOCK -> ClockSteps.begin(cluster, node, dice);
            case UPDATE -> once(() -> node.updatePlugin(durationMillis));
            case PLUGIN_STOP -> once(() -> node.stopPlugin(durationMillis, ClusterSettings.DEFAULT.drainsOnStop()));
            case DETACH -> once(() -> node.stopPlugin(durationMillis, false));
            case STORAGE_RESTART -> once(() -> node.updateStorage(durationMillis));
            case STORAGE_UNLOAD ->
                once(() -> {
                    if (budget.takeDisk(node, true)) {
                        node.restartStorage(durationMillis);
                    }
                });
        };
    }

    private static List<SimVolume> volumes(SimCluster cluster, SimNode node, Dice dice) {
        SimVolume journal = node.disk().volume();
        SimVolume log = cluster.log().volume(node.id());
        return dice.pick(List.of(List.of(journal), List.of(log), List.of(journal, log)));
    }

    private static Runnable restart(List<SimNode> nodes, Consumer<SimNode> end) {
        nodes.forEach(end);
        return () -> nodes.forEach(SimNode::start);
    }

    /** The node dies while its journal starts a segment or compacts, if that happens before the fault ends. */
    private static Runnable dieInDirectoryChange(SimNode node, Runnable death, Dice dice) {
        node.disk().dieAtDirectoryCall(dice.between(1, 12), death);
        return () -> {
            node.disk().dieAtDirectoryCall(0, () -> {});
            node.start();
        };
    }

    private static Runnable removeAndAdd(SimCluster cluster, FaultBudget budget, SimNode node, Dice dice) {
        Runnable restart = switch (dice.below(4)) {
            case 0 -> () -> {};
            case 1 -> loseDisk(budget, node, () -> wipe(node));
            default -> restart(List.of(node), SimNode::terminate);
        };
        boolean[] isOver = new boolean[1];
        cluster.scheduler().afterMillis(dice.below(2000), () -> {
            if (!isOver[0]) {
                cluster.note("node" + node.id() + " is being removed from the cluster");
                cluster.log().removeMember(node.id());
            }
        });
        return () -> {
            isOver[0] = true;
            cluster.log().addMember(node.id());
            restart.run();
        };
    }

    private static void wipe(SimNode node) {
        node.losePower();
        node.disk().wipe();
        node.loseClockFile();
    }

    private static Runnable during(Consumer<Boolean> toggle) {
        toggle.accept(true);
        return () -> toggle.accept(false);
    }

    private static Runnable once(Runnable action) {
        action.run();
        return () -> {};
    }

    private static Runnable loseDisk(FaultBudget budget, SimNode node, Runnable loss) {
        return restart(List.of(node), budget.takeDisk(node, false) ? lost -> loss.run() : SimNode::kill);
    }

    /** Damage that no read has found by the end is found by a restart, so that it does not meet the next fault. */
    private static Runnable rotWhileRunning(FaultBudget budget, SimNode node) {
        if (!budget.takeDisk(node, false)) {
            return () -> {};
        }
        node.disk().rotWhileRunning();
        return () -> {
            if (!budget.isDiskRepaired()) {
                node.kill();
                node.start();
            }
        };
    }

    static Runnable stall(SimNode node, Dice dice) {
        SimProcess process = node.process();
        if (process == null) {
            return () -> {};
        }
        SimExecutor loop = process.loop(dice.below(process.all().size())).thread();
        SimExecutor thread = dice.oneIn(4) && node.applier() != null ? node.applier() : loop;
        if (dice.oneIn(2)) {
            thread.setStalled(true);
        } else {
            thread.stallAfter(dice.between(1, 8));
        }
        return () -> thread.setStalled(false);
    }

    private static Runnable narrow(SimNetwork network, long node, Dice dice) {
        long bytesPerSecond = dice.pick(List.of(32 << 10, 128 << 10, 512 << 10));
        return dice.oneIn(2) ? network.limitBandwidth(bytesPerSecond) : network.limitBandwidth(node, bytesPerSecond);
    }

    private static Runnable oneWay(SimNetwork network, long from, long to, Dice dice) {
        if (from == to) {
            return network.blockPort(from, dice.oneIn(2));
        }
        List<Runnable> heal = new ArrayList<>();
        int ports = dice.below(3);
        if (ports != 0) {
            heal.add(network.cutLanes(from, to));
            if (dice.oneIn(2)) {
                network.reset(from, to);
            }
        }
        if (ports != 1) {
            heal.add(network.cutLog(from, to));
        }
        return () -> heal.forEach(Runnable::run);
    }

    private static Runnable partition(SimCluster cluster, SimNode node, Dice dice) {
        Set<Long> side = new TreeSet<>(List.of(node.id()));
        if (dice.oneIn(3)) {
            side.add(dice.pick(cluster.nodes()).id());
        }
        cluster.note("the partition isolates " + side);
        if (dice.oneIn(2)) {
            for (SimNode other : cluster.nodes()) {
                if (!side.contains(other.id())) {
                    side.forEach(inside -> cluster.network().reset(inside, other.id()));
                }
            }
        }
        return cluster.partition(side);
    }
}
