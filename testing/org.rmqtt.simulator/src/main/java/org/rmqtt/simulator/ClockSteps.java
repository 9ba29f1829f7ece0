package org.rmqtt.simulator;

import java.time.Duration;
import java.util.List;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Steps the system clock of one node or of all, by seconds to decades: while the broker runs, or before or during a restart. */
final class ClockSteps {
    private static final List<Duration> SIZES = List.of(
            Duration.ofSeconds(2),
            Duration.ofSeconds(30),
            Duration.ofMinutes(10),
            Duration.ofHours(2),
            Duration.ofDays(30),
            Duration.ofDays(365),
            Duration.ofDays(25 * 365));

    /** No clock goes back beyond 1970. */
    private static final long MIN_ERROR_MILLIS = -Duration.ofDays(55 * 365).toMillis();

    private ClockSteps() {}

    /** Returns the end of the fault, which may undo the step. */
    static Runnable begin(SimCluster cluster, SimNode target, Dice dice) {
        List<SimNode> nodes = dice.oneIn(2) ? cluster.nodes() : List.of(target);
        long millis = dice.pick(SIZES).toMillis() * (dice.oneIn(2) ? 1 : -1);
        int restart = dice.below(4);
        if (restart == 0) {
            nodes.forEach(SimNode::kill);
        }
        nodes.forEach(node -> step(cluster, node, millis));
        if (restart == 1) {
            nodes.forEach(SimNode::kill);
        }
        return () -> {
            if (dice.oneIn(2)) {
                nodes.forEach(node -> step(cluster, node, -millis));
            }
            if (restart <= 1) {
                nodes.forEach(SimNode::start);
            }
        };
    }

    /** A forward step that no process sees is downtime by definition. Only the other nodes of a cluster can tell that it was none. */
    private static void step(SimCluster cluster, SimNode node, long millis) {
        boolean isRunning = node.broker() != null;
        boolean hasWitnesses = cluster.nodes().size() > 1
                && cluster.nodes().stream().allMatch(other -> other.id() == node.id() || !other.isAhead());
        if (node.clockErrorMillis() + millis < MIN_ERROR_MILLIS || (millis > 0 && !isRunning && !hasWitnesses)) {
            return;
        }
        cluster.note("the clock of node" + node.id() + " steps by " + Duration.ofMillis(millis));
        cluster.expectWrongClock();
        node.stepClock(millis);
    }
}
