package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A node of a Raft cluster acknowledges a message only while it can route it to every subscriber. */
class AcknowledgingNodesTest extends ClusterScenario {
    private SimClient archive;

    private ClusterView view(long node) {
        return await(runtime(node).cluster());
    }

    private void assertRefusesClients(long node) {
        assertThat(attempt(new SimClient(cluster, "sensor", true).withMqtt5(16), node)
                        .reason())
                .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    }

    /** Node 1 is standalone, and has an offline subscriber. */
    private void runAlone(long seed) {
        create(seed, SimCluster.Settings.of(3)).node(1).startStandalone();
        until("node 1 is ready", cluster.node(1)::isReady);
        archive = persistent("archive", 1);
        subscribe(archive, "t", QoS.EXACTLY_ONCE);
        archive.disconnect();
        settle();
    }

    private void startNewNodes() {
        List.of(2L, 3L).forEach(node -> cluster.node(node).start());
        cluster.scheduler().runFor(30_000);
    }

    private void expectArchived(long node) {
        awaitService(node);
        publish(clean("sensor", node), "t", "reading");
        assertThat(connect(archive, node)).isTrue();
        expect(archive, "reading");
    }

    @Seeded
    void newNodesServeNobodyUntilTheFounderHasJoined(long seed) {
        runAlone(seed);
        startNewNodes();

        assertRefusesClients(2);
        assertThat(view(2).logReason()).contains("waiting for node 1", "DELETE /api/v1/cluster/nodes/1");
        assertThat(view(2).figures()).containsEntry("nodes_with_unreplicated_data", 1L);

        cluster.node(1).startPlugin();
        expectArchived(2);
    }

    /** The founder has registered, and the other nodes restart too, so the state alone does not show what is missing. */
    @Seeded
    void aFounderThatDiesBeforeItsImportIsAwaitedAcrossRestarts(long seed) {
        runAlone(seed);
        startNewNodes();
        cluster.node(1).startPlugin();
        until("node 1 has registered", () -> incarnation(1) != null);
        cluster.nodes().forEach(SimNode::kill);
        startNewNodes();
        assertThat(cluster.log().state().client("archive")).isNull();

        assertRefusesClients(3);

        cluster.node(1).start();
        expectArchived(3);
    }

    @Seeded
    void removingADeadFounderEndsTheWait(long seed) {
        runAlone(seed);
        cluster.node(1).kill();
        startNewNodes();

        cluster.log().setMembers(2L, 3L);

        awaitService(2);
        publish(clean("sensor", 2), "t", "reading");
    }

    @Seeded
    void theClientsOfARunningNodeWaitForTheFounder(long seed) {
        runAlone(seed);
        cluster.node(2).startStandalone();
        cluster.node(3).start();
        until("node 2 is ready", cluster.node(2)::isReady);
        SimClient sensor = clean("sensor", 2);
        cluster.node(2).startPlugin();
        until("node 2 has joined", broker(2).cluster()::isMember);

        sensor.publish("t", "reading", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(10_000);
        assertThat(sensor.isQuiet()).isFalse();

        cluster.node(1).startPlugin();
        until("the message is acknowledged", sensor::isQuiet);
        awaitService(1);
        connect(archive, 1);
        expect(archive, "reading");
    }

    @Seeded
    void aNodeThatIsAddedLaterDoesNotWaitForAMemberThatIsDown(long seed) {
        create(seed, SimCluster.Settings.of(4)).log().setMembers(1L, 2L, 3L);
        cluster.log().limitVoters(3);
        List.of(1L, 2L, 3L).forEach(node -> cluster.node(node).start());
        List.of(1L, 2L, 3L).forEach(this::awaitService);
        terminate(3);

        cluster.log().addMember(4);
        cluster.node(4).start();

        awaitService(4);
        publish(clean("sensor", 4), "t", "reading");
    }

    /** After the longer stop, the node has been declared down. */
    @ParameterizedTest
    @ValueSource(ints = {8000, 40_000})
    void publishersWaitWhileThePlugInIsStopped(int stopMillis) {
        create(1, SimCluster.Settings.of(3)).start();
        SimClient sensor = clean("sensor", 3);
        archive = persistent("archive", 1);
        cluster.scheduler().afterMillis(1000, () -> archive.subscribe("t", QoS.EXACTLY_ONCE));
        cluster.scheduler().afterMillis(stopMillis - 500, () -> {
            assertThat(archive.subAcks()).hasSize(1);
            sensor.publish("t", "1", QoS.AT_LEAST_ONCE);
            sensor.publish("t", "2", QoS.EXACTLY_ONCE);
        });

        cluster.node(3).updatePlugin(stopMillis);

        expect(archive, "1", "2");
        assertThat(sensor.isConnected()).isTrue();
    }

    @Seeded
    void aMemberThatRestartsWithoutThePlugInIsStandaloneOnlyOnRequest(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimNode node = cluster.node(3);
        terminate(3);

        node.startWithoutPlugin();
        until("it listens", node::isReady);
        assertRefusesClients(3);
        assertThat(view(3).logReason()).contains("Start rmqtt-cluster-raft", "standalone");

        terminate(3);
        node.startStandalone();
        until("it listens", node::isReady);
        publish(clean("sensor", 3), "t", "reading");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onStopDecidesWhatTheNextStartDoes(boolean drains) {
        create(1, SimCluster.Settings.of(3)).start();
        SimNode node = cluster.node(3);
        node.stopPlugin(drains);
        until("it has left", node::isReady);
        terminate(3);

        node.startWithoutPlugin();
        until("it listens", node::isReady);

        assertThat(attempt(new SimClient(cluster, "sensor", true), 3).isAccepted())
                .isEqualTo(!drains);
    }
}
