package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.core.cluster.Countdown;
import org.rmqtt.core.cluster.Finalizer;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.BrokerState;

/** Nodes that have just been updated, with a {@code node.finalize_after} of one minute. */
class FinalizationTest extends ClusterScenario {
    private static final Duration DELAY = Duration.ofMinutes(1);

    /** The rollback level of these nodes. The real one leaves nothing to finalize until a release adds a level. */
    private static final int BEFORE = BrokerState.LEVEL - 1;

    private final List<MemoryLevelStore> stores = new ArrayList<>();

    private void update(int nodes) {
        create(1, SimCluster.Settings.of(nodes));
        for (SimNode node : cluster.nodes()) {
            MemoryLevelStore store = new MemoryLevelStore(BEFORE);
            stores.add(store);
            node.useLevelStore(store, BEFORE, DELAY);
            node.start();
        }
        cluster.start();
        settle();
    }

    private UpdateView status(long node) {
        return await(runtime(node).update());
    }

    @Test
    void theClusterWaitsForItsYoungestMemberAcrossRestarts() {
        update(3);
        long follower = cluster.log().leader() % 3 + 1;
        cluster.scheduler().runFor(30_000);
        SimNode leader = cluster.node(cluster.log().leader());
        cluster.node(follower).kill();
        stores.get((int) follower - 1).countdown = Countdown.NOT_STARTED;
        cluster.node(follower).start();
        settle();
        leader.kill();
        leader.start();
        until(
                "the older member has no time left",
                () -> stores.get((int) leader.id() - 1).countdown.leftMillis() == 0);
        cluster.scheduler().runFor(5000);
        long left = status(leader.id()).finalizesInMillis();
        assertThat(left).isBetween(1L, 40_000L);
        assertThat(cluster.log().state().level()).isEqualTo(BEFORE);

        cluster.scheduler().runFor(left + 5000);

        assertThat(cluster.log().state().level()).isEqualTo(BrokerState.LEVEL);
        assertThat(stores).allMatch(store -> store.level == BrokerState.LEVEL);
    }

    @Test
    void aMemberThatIsDownPreventsIt() {
        update(3);
        terminate(3);
        cluster.scheduler().runFor(DELAY.toMillis() + 10_000);

        assertThat(status(1)).isEqualTo(new UpdateView(BEFORE, BrokerState.LEVEL, -1, "node 3 is down"));
        assertThatThrownBy(() -> await(runtime(2).finalizeUpdate())).hasMessageContaining("node 3 is down");
    }

    @Test
    void anOperatorFinalizesOnAFollower() {
        update(3);

        assertThat(await(runtime(cluster.log().leader() % 3 + 1).finalizeUpdate())
                        .isFinalized())
                .isTrue();

        until("all nodes have persisted it", () -> stores.stream().allMatch(store -> store.level == BrokerState.LEVEL));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theTimeWhileAMemberIsDownDoesNotCount(int nodes) {
        update(nodes);
        cluster.scheduler().runFor(20_000);
        terminate(1);
        cluster.scheduler().runFor(2 * DELAY.toMillis());
        cluster.node(1).start();
        settle();

        assertThat(status(1).finalizesInMillis()).isBetween(10_000L, 50_000L);
        assertThat(stores).allMatch(store -> store.countdown.leftMillis() > 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anEditLeavesAnHourWithAnAlarm(int nodes) {
        update(nodes);
        finalizer(1).setDelay(Duration.ofDays(7));
        cluster.scheduler().runFor(2 * DELAY.toMillis());
        assertThat(finalizer(nodes).conditions()).isEmpty();

        cluster.nodes().forEach(node -> finalizer(node.id()).setDelay(Duration.ZERO));
        cluster.scheduler().runFor(10_000);

        assertThat(Duration.ofMillis(status(nodes).finalizesInMillis())).hasMinutes(59);
        assertThat(finalizer(nodes).conditions()).hasSize(1);
    }

    @Test
    void anEditOfAStoppedNodeLeavesAnHourToo() {
        update(1);
        terminate(1);
        cluster.node(1).useLevelStore(stores.get(0), BEFORE, Duration.ZERO);
        cluster.node(1).start();
        cluster.scheduler().runFor(10_000);

        assertThat(Duration.ofMillis(status(1).finalizesInMillis())).hasMinutes(59);
    }

    @Test
    void noMemberUsesUpItsLastHourUnannounced() {
        update(3);
        finalizer(3).setDelay(Duration.ofDays(7));
        cluster.scheduler().runFor(2 * DELAY.toMillis());

        assertThat(stores).allMatch(store -> store.countdown.leftMillis() > 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theClusterStatusReportsTheLevelOfTheUpdate(int nodes) {
        update(nodes);
        assertThat(await(runtime(1).cluster()).level()).isEqualTo(BEFORE);

        await(runtime(1).finalizeUpdate());

        assertThat(await(runtime(1).cluster()).level()).isEqualTo(BrokerState.LEVEL);
    }

    private Finalizer finalizer(long node) {
        return cluster.node(node).broker().cluster().finalizer();
    }

    @Test
    void aSingleNodeFinalizesByItself() {
        update(1);
        cluster.scheduler().runFor(DELAY.toMillis() - 10_000);
        assertThat(status(1).isFinalized()).isFalse();
        assertThat(finalizer(1).conditions()).hasSize(1);
        // as after a change of another key
        finalizer(1).setDelay(DELAY);

        cluster.scheduler().runFor(20_000);

        assertThat(stores.get(0).level).isEqualTo(BrokerState.LEVEL);
        assertThat(finalizer(1).conditions()).isEmpty();
    }
}
