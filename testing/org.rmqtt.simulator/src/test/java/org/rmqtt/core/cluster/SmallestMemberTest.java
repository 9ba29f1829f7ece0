package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.memory.StateBudget;
import org.rmqtt.state.Command;

/** Every node holds the whole state, so the member with the least memory limits it. */
class SmallestMemberTest {

    private final TestCluster nodes = new TestCluster(3);

    private StateBudget budget(long node) {
        return nodes.node(node).broker.memory().state();
    }

    @Test
    void itsLimitAppliesOnAllNodesAlsoWhileItIsDown() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 1));
        assertThat(budget(3).replicated()).isPositive().isEqualTo(budget(1).replicated());

        budget(3).setPercent(1);
        long small = budget(3).limit();
        nodes.until(
                "the others know the limit",
                () -> budget(1).limit() < 2 * small && budget(2).limit() < 2 * small);
        assertThat(budget(1).reserve(small)).isFalse();

        Command.NodeRef down = nodes.ref(3);
        nodes.kill(3);
        nodes.apply(new Command.NodeDown(down, 1));
        long later = nodes.node(1).process.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        nodes.until(
                "several heartbeats are missing", () -> nodes.node(1).process.nanoTime() > later);
        assertThat(budget(1).reserve(small)).isFalse();

        nodes.restart(3);
        nodes.until("it reports more memory", () -> budget(1).limit() > 10 * small);
        assertThat(budget(1).reserve(small)).isTrue();
    }
}
