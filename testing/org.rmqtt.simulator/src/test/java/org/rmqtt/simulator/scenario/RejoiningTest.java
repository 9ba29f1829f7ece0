package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command.NodeRef;

/** Nodes leave a cluster and join it again while their clients stay connected. */
class RejoiningTest extends ClusterScenario {
    @Seeded
    void persistentClientsStayConnectedWhileAllNodesLeaveAndJoinAgain(long seed) {
        create(seed, SimCluster.Settings.of(3)).nodes().forEach(SimNode::startStandalone);
        until("all nodes are ready", () -> cluster.nodes().stream().allMatch(SimNode::isReady));
        List<SimClient> clients = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            clients.add(persistent("c" + node.id(), node.id()));
            subscribe(clients.get(clients.size() - 1), "t", QoS.EXACTLY_ONCE);
        }
        List<String> published = new ArrayList<>();
        for (int cycle = 0; cycle < 3; cycle++) {
            joinTogether();
            for (SimClient client : clients) {
                published.add(client.id() + " " + cycle);
                publish(client, "t", client.id() + " " + cycle);
            }
            clients.forEach(client -> expect(client, published.toArray(String[]::new)));
            leaveInTurn();
        }
        assertThat(clients).allSatisfy(client -> assertThat(client.visits()).hasSize(1));
    }

    /** The last node has no majority to which it could say that it leaves. */
    @Seeded
    void theLastNodeKeepsWhatItAcceptsForOfflineClientsWhileItIsAlone(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = persistent("subscriber", 3);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        SimClient publisher = clean("publisher", 3);
        publish(publisher, "t", "together");
        leaveInTurn();
        publish(publisher, "t", "alone");
        joinTogether();
        publish(publisher, "t", "together again");

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "together", "alone", "together again");
    }

    @Seeded
    void aConnectThatWaitsForTheDiskWhileItsNodeJoinsBlocksNoLaterOne(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient watcher = persistent("watcher", 2);
        subscribe(watcher, "will/#", QoS.EXACTLY_ONCE);
        SimNode node = cluster.node(1);
        node.stopPlugin(false);
        until("the plug-in has stopped", node::isReady);
        SimClient device = new SimClient(cluster, "device", false).withWill(QoS.EXACTLY_ONCE);
        node.disk().setSlow(3000);
        device.connect(node, 0);
        cluster.scheduler().runFor(10);

        join(1);
        node.disk().setSlow(0);
        cluster.scheduler().runFor(10_000);

        connect(device, 1);
        expect(watcher, device.willText(0));
    }

    @Seeded
    void aClaimThatOutlastsItsClusterLeavesNoEmptySessionBehind(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = persistent("subscriber", 2);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        publish(clean("publisher", 2), "t", "queued");
        SimNode node = cluster.node(1);
        Runnable heal = cluster.partition(Set.of(1L));
        subscriber.withWill(QoS.AT_LEAST_ONCE).connect(node, 0);
        cluster.scheduler().runFor(10);

        node.disk().setSlow(20_000);
        node.stopPlugin(false);
        until("the plug-in has stopped", node::isReady);
        heal.run();
        join(1);
        node.disk().setSlow(0);
        cluster.scheduler().runFor(30_000);

        assertThat(connect(subscriber, 2)).isTrue();
        expect(subscriber, "queued");
    }

    @Seeded
    void connectsThatADrainOvertakesLeaveNoEmptySessionBehind(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        publish(clean("publisher", 1), "t", "queued");
        List.of(2L, 3L).forEach(node -> cluster.node(node).kill());
        for (int i = 0; i < 2; i++) {
            subscriber.connect(cluster.node(1), i);
            cluster.scheduler().runFor(200);
        }

        cluster.node(1).stopPlugin(true);
        until("the plug-in has stopped", cluster.node(1)::isReady);
        cluster.node(1).startPlugin();
        cluster.start();
        settle();

        assertThat(connect(subscriber, 2)).isTrue();
        expect(subscriber, "queued");
    }

    @Seeded
    void aNodeWhoseFirstAttemptToJoinFailsServesNobodyAlone(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimNode node = cluster.node(1);
        node.kill();
        node.start();
        until("its log has started", () -> node.applier() != null);
        cluster.log().setHeld(1, true);
        until("it has opened its listeners", node::isReady);

        assertThat(attempt(new SimClient(cluster, "early", false), 1).isAccepted())
                .isFalse();
    }

    private void joinTogether() {
        cluster.nodes().forEach(SimNode::startPlugin);
        until(
                "all nodes are members",
                () -> cluster.nodes().stream()
                        .allMatch(node ->
                                node.isReady() && node.broker().cluster().isMember()));
        cluster.scheduler().runFor(3000);
    }

    private void leaveInTurn() {
        for (SimNode node : cluster.nodes()) {
            node.stopPlugin();
            until("node " + node.id() + " has left", node::isReady);
        }
    }

    /** The snapshot hides that the subscriber has moved, so its previous node's acknowledgement must not count. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aNodeThatGetsASnapshotWhileItLeavesLosesNothing(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(20), 64 << 20, 256 << 20, new ReplicaPolicy(2, 1)))
                .start();
        SimClient subscriber = persistent("subscriber", 2);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        publish(clean("publisher", 1), "$delayed/2/t", "late");
        Runnable heal = cluster.partition(Set.of(1L));
        cluster.scheduler().runFor(3000);
        subscriber.disconnect();
        connect(subscriber, 3);
        for (int i = 0; i < 20; i++) {
            clean("filler" + i, 2);
        }

        cluster.scheduler().afterMillis(250 * seed, heal);
        for (int i = 0; i < 500; i++) {
            SimClient later = new SimClient(cluster, "later" + i, true);
            cluster.scheduler().afterMillis(250 * seed + i, () -> later.connect(cluster.node(3)));
        }
        cluster.node(1).stopPlugin(10_000, true);

        expect(subscriber, "late");
    }

    @Seeded
    void aJoinMayTakeLongerThanTheFailureDetection(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(2), 64 << 20, 256 << 20))
                .start();
        long node = cluster.log().leader() % 3 + 1;
        SimClient client = clean("client", node);
        Runnable heal = cluster.partition(Set.of(node));
        until("it is declared down", () -> incarnation(node) == null);
        heal.run();
        until("it has registered", () -> incarnation(node) != null);
        NodeRef joining = incarnation(node);
        cluster.log().setHeld(node, true);
        cluster.scheduler().runFor(8000);
        assertThat(await(runtime(node).cluster()).logReason()).contains("is rejoining");
        cluster.log().setHeld(node, false);

        clean("newcomer", node);
        assertThat(incarnation(node)).isEqualTo(joining);
        assertThat(client.isConnected()).isTrue();
    }

    @Seeded
    void aDrainAfterTheGracePeriodLosesNothing(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient here = persistent("here", 1);
        SimClient there = persistent("there", 2);
        subscribe(here, "to-here", QoS.EXACTLY_ONCE);
        subscribe(there, "to-there", QoS.EXACTLY_ONCE);
        cluster.node(1).drainAfterGrace(30_000);
        cluster.scheduler().afterMillis(5000, () -> {
            here.publish("to-there", "out", QoS.EXACTLY_ONCE);
            there.publish("to-here", "in", QoS.EXACTLY_ONCE);
        });
        until("the node has drained", cluster.node(1)::isReady);
        join(1);

        assertThat(connect(here, 1)).isTrue();
        expect(here, "in");
        expect(there, "out");
    }

    @Seeded
    void aLeaderThatCannotCommitReportsThatAndStepsDown(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        long leader = cluster.log().leader();
        cluster.scheduler().runFor(30_000);
        assertThat(await(runtime(leader).cluster()).logReason()).isEmpty();

        cluster.log().setHeld(leader, true);
        cluster.scheduler().runFor(10_100);
        assertThat(await(runtime(leader).cluster()).logReason()).contains("has committed no command");
        until("another node leads", () -> cluster.log().leader() != leader);

        cluster.log().setHeld(leader, false);
        cluster.scheduler().runFor(2000);
        assertThat(await(runtime(leader).cluster()).logReason()).isEmpty();
    }
}
