package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** What becomes of sessions whose node leaves the cluster, by plan or because others think that it is dead. */
class LeavingNodeTest {
    private final TestCluster nodes = new TestCluster(3);

    private void connectAndLeave(long node) {
        TestCluster.CLIENTS.forEach(client -> {
            nodes.connect(client, node);
            nodes.disconnect(client);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsOnItsWayToANodeThatLeavesFollowsItsSessions(boolean ends) {
        connectAndLeave(2);
        nodes.route("1");
        nodes.net().mute(1, 2);
        nodes.route("2");
        nodes.during(() -> nodes.node(2).leave(ends), () -> {
            nodes.until("it has left", () -> nodes.ownedBy(2).isEmpty());
            nodes.route("3");
            nodes.net().place(1).unreachable.remove(2L);
        });
        for (String client : TestCluster.CLIENTS) {
            nodes.awaitHeld(client, nodes.owner(client), "1", "2", "3");
        }
    }

    @Test
    void aClientThatComesBackToTheNodeThatWasGivenUpGetsWhatThatHadForIt() {
        connectAndLeave(2);
        nodes.net().mute(2, 1);
        nodes.route("taken, but not acknowledged");
        NodeRef owner = nodes.ref(2);
        nodes.kill(2);
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.net().revive(2);
        nodes.awaitReturn(owner);
        TestCluster.CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 2)));
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 2, "taken, but not acknowledged"));
    }

    @Test
    void aNodeThatIsBackDoesNotBringClientsThatHaveLeftMeanwhile() {
        nodes.connectClean("leaves", 2, "t", QoS.AT_MOST_ONCE);
        nodes.connectClean("stays", 2, "t", QoS.AT_MOST_ONCE);
        NodeRef owner = nodes.ref(2);
        nodes.node(2).clientLeaves("leaves");
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.awaitReturn(owner);
        assertThat(List.of("leaves", "stays"))
                .filteredOn(client -> {
                    var known = nodes.client(client);
                    return known != null && known.isOnline();
                })
                .containsExactly("stays");
    }

    /** Declared down, it would lose the sessions of its connected clients to other nodes. */
    @Test
    void aLeavingNodeIsNotDeclaredDownThoughItSendsNoHeartbeats() {
        LogStatus silent =
                new LogStatus("", "leader", "", 1, 1, 60_000, List.of(), Map.of(2L, 60_000L, 3L, 0L), Map.of());
        Liveness leader = nodes.node(1).cluster.liveness;
        assertThat(leader.dead(silent, 1)).containsExactly(nodes.ref(2));

        nodes.net().hold(2);
        nodes.during(() -> nodes.node(2).leave(false), () -> {
            nodes.until("the leader tolerates the silence", () -> leader.dead(silent, 1)
                    .isEmpty());
            nodes.net().release(2);
        });
    }

    /** A node with a full disk is such a node: its log has stopped, and its heartbeats have not. */
    @Test
    void aSubscriptionDoesNotWaitForANodeThatIsDeclaredDownAndStillSends() {
        nodes.net().lag(3);
        nodes.apply(new Command.NodeDown(nodes.ref(3), 1));
        Cluster one = nodes.node(1).cluster;
        one.liveness.restart();
        nodes.until("node 3 has sent a heartbeat", () -> one.liveness.hasSpoken(3));

        CompletableFuture<Void> subAck = new CompletableFuture<>();
        one.hub
                .reports()
                .whenAll(
                        List.of(2L),
                        one.hub.applied(),
                        nodes.node(1).loop(),
                        () -> subAck.complete(null),
                        3_600_000,
                        () -> {});

        nodes.until("the SUBACK is sent", subAck::isDone);
    }
}
