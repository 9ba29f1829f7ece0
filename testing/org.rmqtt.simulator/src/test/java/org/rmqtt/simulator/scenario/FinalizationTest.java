package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.core.cluster.Countdown;
import org.rmqtt.core.cluster.Finalizer;
import org.rmqtt.core.cluster.LevelStore;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.BrokerState;

/** Nodes that have just been updated, with a {@code node.finalize_after} of one minute. */
class FinalizationTest extends ClusterScenario {
    private static final Duration DELAY = Duration.ofMinutes(1);

    private final List<Store> stores = new ArrayList<>();

    private static final class Store implements LevelStore {
        int level = BrokerState.ROLLBACK_LEVEL;
        Countdown countdown = Countdown.NOT_STARTED;

        @Override
        public int level() {
            return level;
        }

        @Override
        public Countdown countdown() {
            return countdown;
        }

        @Override
        public CompletionStage<Void> persist(Countdown newCountdown) {
            countdown = newCountdown;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> persist(int newLevel) {
            level = newLevel;
            return CompletableFuture.completedFuture(null);
        }
    }

    private void update(int nodes) {
        create(1, SimCluster.Settings.of(nodes));
        for (SimNode node : cluster.nodes()) {
            Store store = new Store();
            stores.add(store);
            node.useLevelStore(store, DELAY);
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
        assertThat(cluster.log().state().level()).isEqualTo(BrokerState.ROLLBACK_LEVEL);

        cluster.scheduler().runFor(left + 5000);

        assertThat(cluster.log().state().level()).isEqualTo(BrokerState.LEVEL);
        assertThat(stores).allMatch(store -> store.level == BrokerState.LEVEL);
    }

    private void stepClocks(List<SimNode> nodes, long days) {
        cluster.expectWrongClock();
        nodes.forEach(node -> node.stepClock(Duration.ofDays(days).toMillis()));
        cluster.scheduler().runFor(10_000);
    }

    private List<Long> offsetDays() {
        return cluster.nodes().stream()
                .map(node -> Math.round((node.brokerMillis() - node.process().currentTimeMillis()) / 86_400_000.0))
                .toList();
    }

    /** The previous release compares stored timestamps with the system clock. */
    @ParameterizedTest
    @CsvSource({"1, 30", "1, -30", "2, 30", "3, 30", "3, -30"})
    void theClockKeepsAnOffsetOnlyAfterwards(int nodes, long days) {
        update(nodes);

        stepClocks(cluster.nodes(), days);
        assertThat(offsetDays()).containsOnly(0L);

        await(runtime(1).finalizeUpdate());
        stepClocks(cluster.nodes(), days);
        assertThat(offsetDays()).containsOnly(-days);
    }

    /** The previous release does not update the checkpoint. */
    @Test
    void aStartBeforehandIgnoresTheCheckpointOfTheClock() {
        update(1);
        stepClocks(cluster.nodes(), 30);
        terminate(1);
        cluster.node(1).stepClock(-Duration.ofDays(30).toMillis());

        cluster.node(1).start();

        until("the broker exists", () -> cluster.node(1).broker() != null);
        assertThat(offsetDays()).containsExactly(0L);
    }

    @ParameterizedTest
    @CsvSource({"2, 30", "2, -30", "3, 30", "3, -30"})
    void oneWrongClockDoesNotMoveTheClusterBeforehand(int nodes, long days) {
        update(nodes);

        stepClocks(List.of(cluster.node(1)), days);

        assertThat(offsetDays()).startsWith(-days).endsWith(0L);
    }

    @Test
    void aMemberThatIsDownPreventsIt() {
        update(3);
        terminate(3);
        cluster.scheduler().runFor(DELAY.toMillis() + 10_000);

        assertThat(status(1))
                .isEqualTo(new UpdateView(BrokerState.ROLLBACK_LEVEL, BrokerState.LEVEL, -1, "node 3 is down"));
        assertThatThrownBy(() -> await(runtime(2).finalizeUpdate())).hasMessageContaining("node 3 is down");
    }

    @Test
    void anOperatorFinalizesOnAFollowerAndZonesTakeEffect() {
        update(3);
        cluster.nodes().forEach(node -> node.setZone("zone" + node.id()));
        cluster.scheduler().runFor(3000);
        assertThat(await(runtime(1).zones()).warning()).contains("until the update is finalized");

        assertThat(await(runtime(cluster.log().leader() % 3 + 1).finalizeUpdate())
                        .isFinalized())
                .isTrue();

        until("all zones are known", () -> cluster.log().state().zones().size() == 3);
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
        cluster.node(1).useLevelStore(stores.get(0), Duration.ZERO);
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
        assertThat(await(runtime(1).cluster()).level()).isEqualTo(BrokerState.ROLLBACK_LEVEL);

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
