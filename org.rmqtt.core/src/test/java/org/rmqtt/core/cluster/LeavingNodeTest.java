package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;

/** What becomes of sessions whose node leaves the cluster, by plan or because others think that it is dead. */
class LeavingNodeTest {
    private final TestCluster nodes = new TestCluster(3);

    @AfterEach
    void close() {
        nodes.close();
    }

    private void leave(String client, long expirySeconds) {
        nodes.apply(new Command.Disconnected(
                nodes.client(client).owner(), client, nodes.client(client).epoch(), expirySeconds, false, 1));
    }

    private void connectAndLeave(long node) {
        TestCluster.CLIENTS.forEach(client -> {
            nodes.connect(client, node);
            leave(client, BrokerState.NEVER_EXPIRES);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsOnItsWayToANodeThatLeavesFollowsItsSessions(boolean ends) {
        connectAndLeave(2);
        nodes.route("1");
        nodes.net().place(1).unreachable.add(2L);
        nodes.route("2");
        CompletableFuture<Void> left =
                CompletableFuture.runAsync(() -> nodes.node(2).leave(ends));
        until("it has left", () -> nodes.ownedBy(2).isEmpty());
        nodes.route("3");
        nodes.net().place(1).unreachable.remove(2L);
        left.join();
        for (String client : TestCluster.CLIENTS) {
            nodes.awaitHeld(client, nodes.client(client).owner().id(), "1", "2", "3");
        }
    }

    @Test
    void aClientThatComesBackToTheNodeThatWasGivenUpGetsWhatThatHadForIt() {
        connectAndLeave(2);
        nodes.net().place(2).unreachable.add(1L);
        nodes.route("taken, but not acknowledged");
        NodeRef owner = nodes.ref(2);
        nodes.kill(2);
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.net().beginToRevive(2);
        nodes.net().revive(2);
        until("node 2 is back", () -> nodes.ref(2) != null && !nodes.ref(2).equals(owner));
        TestCluster.CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 2)));
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 2, "taken, but not acknowledged"));
    }

    @Test
    void aNodeThatIsBackDoesNotBringClientsThatHaveLeftMeanwhile() {
        nodes.apply(nodes.claim("leaves", 2));
        nodes.apply(nodes.claim("stays", 2));
        NodeRef owner = nodes.ref(2);
        nodes.node(2).clientLeaves("leaves");
        nodes.apply(new Command.NodeDown(owner, 1));
        until("node 2 is back", () -> nodes.ref(2) != null && !nodes.ref(2).equals(owner));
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
        CompletableFuture<Void> left =
                CompletableFuture.runAsync(() -> nodes.net().leave(2, false));

        until("the leader tolerates the silence", () -> leader.dead(silent, 1).isEmpty());
        nodes.net().goOn(2);
        left.join();
    }

    /** A node with a full disk is such a node: its log has stopped, and its heartbeats have not. */
    @Test
    void aSubscriptionDoesNotWaitForANodeThatIsDeclaredDownAndStillSends() {
        nodes.net().lag(3);
        nodes.apply(new Command.NodeDown(nodes.ref(3), 1));
        Cluster one = nodes.node(1).cluster;
        one.liveness.restart();
        until("node 3 has sent a heartbeat", () -> one.liveness.hasSpoken(3));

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

        until("the SUBACK is sent", subAck::isDone);
    }
}
