package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;

/** Load is not failure: session loops that lag get no node declared down. */
class BusyLoopsTest extends ClusterScenario {
    private final List<Command> commands = new ArrayList<>();

    private void start(int nodes) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(2), 64 << 20, 256 << 20))
                .start();
        settle();
        cluster.log().onCommit(commands::add);
    }

    /** A timer ends the stall, because an applier that waits for the loops does not return to the test. */
    private void stall(SimNode node, long millis) {
        setStalled(node, true);
        cluster.scheduler().after(millis * Scheduler.MILLIS, () -> setStalled(node, false));
    }

    private static void setStalled(SimNode node, boolean isStalled) {
        node.process().all().forEach(loop -> loop.unwrap(SimLoop.class).thread().setStalled(isStalled));
    }

    @Test
    void nodesWithBusyLoopsBlameNobody() {
        start(5);
        long leader = cluster.log().leader();
        cluster.nodes().stream().filter(node -> node.id() != leader).limit(3).forEach(node -> stall(node, 15_000));
        cluster.scheduler().runFor(20_000);

        assertThat(commands).noneMatch(Command.NodeDown.class::isInstance);
    }

    @Test
    void aNodeWhoseLoopsAreStuckFailsOverAfterAMinute() {
        start(3);
        SimNode follower = cluster.node(cluster.log().leader() % 3 + 1);
        stall(follower, 70_000);
        cluster.scheduler().runFor(70_000);
        assertThat(commands)
                .anyMatch(command ->
                        command instanceof Command.NodeDown down && down.node().id() == follower.id());
    }
}
