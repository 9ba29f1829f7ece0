package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;

/** Nodes start on data below the rollback level. {@link StateLevelTest} has the levels without replicas. */
class OldDataTest extends ScriptedScenario {
    private static final Duration DELAY = Duration.ofDays(1);
    private static final int NEWEST_OLD_LEVEL = BrokerState.ROLLBACK_LEVEL - 1;

    private final List<MemoryLevelStore> stores = new ArrayList<>();

    enum Restart {
        TOGETHER,
        ONE_BY_ONE,
        ONE_NEVER_RETURNS,
        KILLED_BEFORE_THE_RAISE
    }

    private void createWithData(int nodes, int level) {
        create(SimCluster.Settings.of(nodes));
        cluster.nodes().forEach(node -> stores.add(new MemoryLevelStore(level)));
        setRollbackLevel(BrokerState.ROLLBACK_LEVEL);
    }

    private void setRollbackLevel(int level) {
        cluster.nodes().forEach(node -> node.useLevelStore(stores.get((int) node.id() - 1), level, DELAY));
    }

    /** Leaves sessions with a queued message on three nodes, which the state lists as up, with a release of this level. */
    private void crashAt(int level) {
        createWithData(3, level);
        setRollbackLevel(level);
        cluster.start();
        for (int i = 0; i < CLIENTS.size(); i++) {
            subscriber(CLIENTS.get(i), 1 + i % 3);
        }
        disconnect(CLIENTS);
        awaitReplicas(CLIENTS);
        await(submit(1, message("before")));
        cluster.nodes().forEach(SimNode::kill);
        propagate();
        for (long id = 1; id <= 3; id++) {
            long store = storeOf(id);
            cluster.log().append(new Command.NodeUp(id, id, BrokerState.FIRST_LEVEL, level, now(), store));
        }
        assertThat(cluster.log().state().level()).isEqualTo(level);
        setRollbackLevel(BrokerState.ROLLBACK_LEVEL);
    }

    private long storeOf(long node) {
        return cluster.log().state().with(state -> state.store(node));
    }

    static Stream<Arguments> restarts() {
        return Stream.of(3, 4, 5, 6, 7)
                .flatMap(level -> Stream.of(Restart.values()).map(restart -> Arguments.of(level, restart)));
    }

    @ParameterizedTest
    @MethodSource("restarts")
    void aClusterThatWasStoppedAsAWholeRaisesItsLevelAndLosesNothing(int level, Restart restart) {
        crashAt(level);
        long oldIncarnation = cluster.log().state().applied();

        cluster.node(3).start();
        cluster.node(2).start();
        if (restart == Restart.TOGETHER) {
            cluster.node(1).start();
        } else if (restart == Restart.KILLED_BEFORE_THE_RAISE) {
            until(
                    "a node has registered",
                    () -> cluster.log().state().with(BrokerState::nodes).stream()
                            .anyMatch(node -> node.incarnation() > oldIncarnation));
            assertThat(cluster.log().state().level()).isEqualTo(level);
            beginRestart(2);
            beginRestart(3);
        }
        until("a node is a member", () -> isMember(2) || isMember(3));
        assertThat(cluster.log().state().level()).isEqualTo(BrokerState.ROLLBACK_LEVEL);
        awaitMember(2);
        awaitMember(3);
        if (restart == Restart.ONE_BY_ONE || restart == Restart.KILLED_BEFORE_THE_RAISE) {
            cluster.scheduler().runFor(30_000);
            cluster.node(1).start();
            awaitMember(1);
        }

        awaitReplicas(CLIENTS);
        await(submit(2, message("after")));
        CLIENTS.forEach(client -> expectAt(client, owner(client), "before", "after"));
        assertThat(stores.subList(1, 3)).allMatch(store -> store.level == BrokerState.ROLLBACK_LEVEL);
    }

    @Test
    void aNodeThatWaitsForItsClusterLeavesItsLevelAlone() {
        crashAt(NEWEST_OLD_LEVEL);
        isolate(1);

        cluster.node(1).start();
        cluster.scheduler().runFor(60_000);

        assertThat(broker(1).cluster().isJoining()).isTrue();
        assertThat(stores.getFirst().level).isEqualTo(NEWEST_OLD_LEVEL);
    }

    @Test
    void aSingleNodeRaisesItsLevelBeforeItsFirstClient() {
        createWithData(1, NEWEST_OLD_LEVEL);

        cluster.node(1).startStandalone();
        until("it listens", cluster.node(1)::isReady);

        assertThat(stores.getFirst().level).isEqualTo(BrokerState.ROLLBACK_LEVEL);
    }

    @Test
    void aSingleNodeWithAFullDiskServesAndRaisesItsLevelLater() {
        createWithData(1, NEWEST_OLD_LEVEL);
        MemoryLevelStore store = stores.getFirst();
        store.isFull = true;
        cluster.node(1).startStandalone();
        until("it listens", cluster.node(1)::isReady);

        store.isFull = false;

        until("the level is raised", () -> store.level == BrokerState.ROLLBACK_LEVEL);
    }
}
