package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.limits.memory.StateBudget;

/** Every node holds the whole state, so the member with the least memory limits it. */
class SmallestMemberTest extends ScriptedScenario {

    @BeforeEach
    void startCluster() {
        start(3);
    }

    private StateBudget budget(long node) {
        return broker(node).memory().state();
    }

    @Test
    void itsLimitAppliesOnAllNodesAlsoWhileItIsDown() {
        subscribers(CLIENTS, 1);
        propagate();
        assertThat(budget(3).replicated()).isPositive().isEqualTo(budget(1).replicated());

        budget(3).setPercent(1);
        long small = budget(3).limit();
        until(
                "the others know the limit",
                () -> budget(1).limit() < 2 * small && budget(2).limit() < 2 * small);
        assertThat(budget(1).reserve(small)).isFalse();

        isolate(3);
        declareDown(incarnation(3));
        cluster.scheduler().runFor(2 * cluster.settings().downTimeout().toMillis());
        assertThat(budget(1).reserve(small)).isFalse();

        restart(3);
        until("it reports more memory", () -> budget(1).limit() > 10 * small);
        assertThat(budget(1).reserve(small)).isTrue();
    }
}
