package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Operators see an offline session, and can delete it, on a node to which its client has never connected. */
class OfflineSessionsTest extends ClusterScenario {
    private static final String ID = "sleeper";

    private ClientView before;

    /** Leaves an offline session with a subscription and a queued message on node 1. */
    private void leaveSession() {
        SimClient sleeper = persistent(ID, 1);
        sleeper.disconnect();
        settle();
        connect(sleeper, 1);
        subscribe(sleeper, "t", QoS.EXACTLY_ONCE);
        sleeper.disconnect();
        settle();
        SimClient publisher = clean("publisher", 1);
        publish(publisher, "t", "queued");
        publisher.disconnect();
        settle();
        before = await(runtime(1).client(ID)).orElseThrow();
    }

    private List<SimNode> running() {
        return cluster.nodes().stream().filter(node -> node.process() != null).toList();
    }

    private List<ClientView> listed() {
        return running().stream()
                .flatMap(node ->
                        await(runtime(node.id())
                                        .clients(
                                                view -> view.client().clientId().equals(ID), 10))
                                .stream())
                .toList();
    }

    private void expectListedAndDeletable() {
        cluster.scheduler().runFor(30_000);
        long asked = running().get(0).id();
        ClientView after =
                await(runtime(await(runtime(asked).owner(ID))).client(ID)).orElseThrow();
        assertThat(listed()).containsExactly(after);
        assertThat(after)
                .usingRecursiveComparison()
                .ignoringFields("client", "createdMillis", "disconnectedReason")
                .isEqualTo(before);
        assertThat(after.queueMessages()).isOne();
        assertThat(after.client())
                .extracting("version", "connection.listener", "connection.remote")
                .containsExactly(
                        before.client().version(),
                        before.client().connection().listener(),
                        before.client().connection().remote());

        assertThat(await(runtime(asked).kick(ID))).isTrue();
        settle();
        assertThat(listed()).isEmpty();
    }

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start();
        leaveSession();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void afterARestart(int nodes) {
        start(nodes);
        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();
        expectListedAndDeletable();
    }

    @Test
    void afterAFailover() {
        start(3);
        cluster.node(1).kill();
        expectListedAndDeletable();
    }

    @Test
    void afterItsNodeHasHandedItOver() {
        start(3);
        terminate(1);
        expectListedAndDeletable();
    }

    @Test
    void afterItsNodeHasJoinedAClusterAndFailed() {
        create(1, SimCluster.Settings.of(3)).node(1).startStandalone();
        cluster.start();
        leaveSession();
        join(1);
        cluster.scheduler().runFor(30_000);
        cluster.node(1).kill();
        expectListedAndDeletable();
    }
}
