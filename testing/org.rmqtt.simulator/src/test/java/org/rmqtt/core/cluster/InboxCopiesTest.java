package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.peer.Streams;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** What sessions hold is on two nodes, and comes from any one of them. */
class InboxCopiesTest {
    private final TestCluster nodes = new TestCluster(3);

    private void connect(long node) {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, node));
        awaitCopies();
    }

    private void awaitCopies() {
        nodes.awaitReplicas(TestCluster.CLIENTS);
    }

    @Test
    void whatADeadNodeHasAcknowledgedIsAtItsSecondNode() {
        connect(3);
        nodes.route("1");
        nodes.route("2");
        NodeRef owner = nodes.ref(3);
        nodes.kill(3);
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.route("3");
        assertThat(nodes.ownedBy(1)).isNotEmpty().allSatisfy(client -> nodes.awaitHeld(client, 1, "1", "2", "3"));
        assertThat(nodes.ownedBy(2)).isNotEmpty().allSatisfy(client -> nodes.awaitHeld(client, 2, "1", "2", "3"));
    }

    @Test
    void aSessionGoesOnWhoseNodeDiedBeforeItHadToldTheSecondOneAnything() {
        nodes.net().mute(3, 1);
        nodes.net().mute(3, 2);
        nodes.net().hold(3);
        connect(3);
        nodes.route("1");
        NodeRef owner = nodes.ref(3);
        nodes.kill(3);
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.route("2");
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, nodes.owner(client), "1", "2"));
    }

    @Test
    void aMessageFollowsAClientOnceForEachMove() {
        connect(3);
        nodes.net().mute(1, 2);
        nodes.net().mute(1, 3);
        nodes.route("1");
        int moves = 20;
        for (int move = 0; move < moves; move++) {
            nodes.apply(nodes.claim("c0", 2 + move % 2));
            nodes.hop();
        }
        assertThat(nodes.await(Streams.of(nodes.node(1).cluster.hub)).stream()
                        .mapToLong(lane -> lane.to().messages() + lane.to().waiting())
                        .sum())
                .as("with the few questions about copies")
                .isBetween(1L + moves, 4L * moves);
        nodes.net().reconnect(1, 2);
        nodes.net().reconnect(1, 3);
        nodes.awaitHeld("c0", 3, "1");
    }

    @Test
    void aSessionTakesNothingMoreThoughItsLoopHasNotHeardOfTheMove() {
        connect(3);
        Session session = nodes.node(3).session("c0");
        assertThat(session.takes(Long.MAX_VALUE)).isTrue();
        nodes.node(3).loop().thread().setStalled(true);
        nodes.net().commit(nodes.claim("c0", 2));
        nodes.net().awaitApplied();
        assertThat(session.takes(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void aClientThatComesBackIsServedBeforeAnybodyKnowsThatItsNodeIsDead() {
        connect(3);
        nodes.route("1");
        nodes.kill(3);
        nodes.route("2");
        TestCluster.CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 1)));
        nodes.route("3");
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 1, "1", "2", "3"));
    }

    @Test
    void aClientIsServedThoughItsNodeDoesNotHearTheOnlyOneWithItsSession() {
        connect(3);
        nodes.route("1");
        nodes.net().cut(2, 3);
        nodes.net().before(command -> command instanceof Command.Claim ? keptBy3("c0") : null);
        // or the new primary may have named other copies before they are looked at
        nodes.net().hold(2);
        nodes.apply(nodes.claim("c0", 2));
        assertThat(nodes.client("c0").inbox().copies()).containsExactly(3L);
        nodes.net().release(2);
        nodes.route("2");
        nodes.awaitHeld("c0", 2, "1", "2");
    }

    /** The second copy is given up, as when its node is silent. */
    private Command keptBy3(String client) {
        long configuration = nodes.client(client).inbox().configuration();
        return new Command.Keep(nodes.ref(3), List.of(nodes.ref(3)), List.of(new Command.Inbox(client, configuration)));
    }

    @Test
    void whatIsPublishedWhileANodeComesBackIsThere() {
        TestDisk disk = nodes.newDisk();
        nodes.node(1).use(disk);
        connect(1);
        nodes.route(2, "1");
        NodeRef before = nodes.ref(1);
        nodes.kill(1);

        nodes.net().behind(command -> {
            if (command instanceof Command.NodeUp) {
                // it goes on only when its loop has come round
                nodes.node(1).loop().thread().setStalled(true);
            }
            return null;
        });
        nodes.beginRestart(1, fresh -> fresh.use(disk.crash()));
        nodes.until(
                "the others know that it is back",
                () -> nodes.owner("c0") == 1 && !nodes.client("c0").owner().equals(before));
        CompletableFuture<Void> accepted = nodes.node(2).publish(TestCluster.message("2"));
        nodes.node(2).settle();
        long then = nodes.node(2).cluster.replica.applied();
        nodes.net().commit(new Command.SetLevel(3));
        nodes.until("the log has gone on", () -> nodes.node(2).cluster.replica.applied() > then);
        assertThat(nodes.ref(1)).as("it is still joining").isNull();
        nodes.node(1).loop().thread().setStalled(false);
        nodes.awaitMember(1);
        nodes.until("the message is accepted", accepted::isDone);
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, nodes.owner(client), "1", "2"));
    }

    @Test
    void aWillThatADeadNodeSentButCouldNotKeepComesToItsSessions() {
        nodes.connect("here", 1);
        nodes.connect("there", 2);
        Message will = TestCluster.message("will", QoS.AT_LEAST_ONCE, Origin.Kind.LASTWILL, 77);
        nodes.node(3).publish(will);
        nodes.awaitHeld("here", 1, "will");
        nodes.awaitHeld("there", 2, "will");
        // these have not had it, as if the disk of their node were full
        connect(3);
        NodeRef owner = nodes.ref(3);
        nodes.kill(3);
        nodes.apply(new Command.NodeDown(owner, 1));
        nodes.node(1).publish(will);
        nodes.route("then");
        assertThat(nodes.ownedBy(1)).isNotEmpty().allSatisfy(client -> nodes.awaitHeld(client, 1, "will", "then"));
        assertThat(nodes.ownedBy(2)).isNotEmpty().allSatisfy(client -> nodes.awaitHeld(client, 2, "will", "then"));
        nodes.awaitHeld("here", 1, "then");
        nodes.awaitHeld("there", 2, "then");
    }

    @Test
    void whatASessionHoldsGoesWithItsClient() {
        connect(3);
        nodes.route("1");
        TestCluster.CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 1)));
        nodes.route(3, "2");
        nodes.route("3");
        awaitCopies();
        TestCluster.CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 2)));
        nodes.route("4");
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 2, "1", "2", "3", "4"));
    }

    @Test
    void aClientThatMovesTakesNothingFromTheOthers() {
        nodes.connect("c0", 1);
        nodes.connect("c1", 1);
        nodes.connect("c2", 2);
        nodes.connect("c3", 3);
        nodes.hop();
        nodes.node(2).publish(TestCluster.message("1"));
        nodes.apply(nodes.claim("c0", 2));
        nodes.hop();
        nodes.awaitHeld("c1", 1, "1");
        nodes.awaitHeld("c2", 2, "1");
        nodes.awaitHeld("c3", 3, "1");
        nodes.awaitHeld("c0", 2, "1");
    }

    @Test
    void whatIsPublishedRightBeforeAClientMovesGoesWithIt() {
        connect(3);
        for (int i = 0; i < 30; i++) {
            long from = 3 - i % 2;
            long to = 2 + i % 2;
            CompletableFuture<Void> a = nodes.node(from).publish(TestCluster.message("a" + i));
            CompletableFuture<Void> b = nodes.node(from).publish(TestCluster.message("b" + i));
            CompletableFuture<Void> c = nodes.node(1).publish(TestCluster.message("c" + i));
            nodes.apply(nodes.claim("c0", to));
            nodes.until("all is accepted " + i, () -> a.isDone() && b.isDone() && c.isDone());
            nodes.until("c0 is complete", () -> !nodes.node(to).isAwaited("c0"));
            nodes.hop();
            assertThat(nodes.node(to).take("c0")).as("round " + i).contains("a" + i, "b" + i, "c" + i);
        }
    }

    @Test
    void aNodeThatGoesOnAloneForAWhileBringsItsClientsBack() {
        connect(3);
        nodes.route("1");
        nodes.node(3).leave(false);
        nodes.route(3, "2");
        nodes.join(3);
        awaitCopies();
        CompletableFuture<Void> near = nodes.node(3).publish(TestCluster.message("3"));
        CompletableFuture<Void> far = nodes.node(1).publish(TestCluster.message("4"));
        nodes.until("all is accepted", () -> near.isDone() && far.isDone());
        TestCluster.CLIENTS.forEach(
                client -> assertThat(nodes.node(3).take(client)).contains("1", "2", "3", "4"));
    }

    @Test
    void whatWaitsAtANodeThatIsDeclaredDownGoesToWhereItsSessionsAre() {
        connect(3);
        CompletableFuture<Void> first = nodes.node(1).publish(TestCluster.message("1"));
        nodes.until("the first message is accepted", first::isDone);
        NodeRef before = nodes.ref(3);
        nodes.kill(3);
        CompletableFuture<Void> accepted = nodes.node(3).publish(TestCluster.message("2"));
        nodes.apply(new Command.NodeDown(before, 1));
        nodes.net().revive(3);
        nodes.awaitReturn(before);
        nodes.until("the message is accepted", accepted::isDone);
        TestCluster.CLIENTS.forEach(client -> {
            long node = nodes.owner(client);
            nodes.until(client + " is complete", () -> !nodes.node(node).isAwaited(client));
            assertThat(nodes.node(node).take(client)).as(client).contains("1", "2");
        });
    }

    @Test
    void nodesThatGoOnAloneOneAfterTheOtherAcceptWhatIsPublished() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 1 + TestCluster.CLIENTS.indexOf(client) % 3));
        awaitCopies();
        for (long node = 1; node <= 3; node++) {
            nodes.route("before " + node);
            nodes.node(node).leave(false);
            CompletableFuture<Void> accepted = nodes.node(node).publish(TestCluster.message("alone"));
            nodes.until("node " + node + " accepts it", accepted::isDone);
        }
    }

    private void clientsLeaveNode1() {
        for (String client : TestCluster.CLIENTS) {
            nodes.node(1).clientLeaves(client);
            nodes.disconnect(client);
        }
    }

    @Test
    void nodesThatLeaveOneRightAfterTheOtherLeaveTheirSessionsWhole() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 1));
        nodes.route("1");
        clientsLeaveNode1();
        nodes.node(1).leave(false);
        nodes.node(2).leave(false);
        nodes.route(3, "2");
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 3, "1", "2"));
    }

    @Test
    void aNodeThatLeavesWhenCopiesHaveJustBegunLeavesItsSessionsWhole() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 1));
        nodes.node(1).leave(false);
        nodes.route("1");
        // the sessions that a node imports have no follower at first
        nodes.net().connect(1);
        TestScheduler.runUntil(nodes.scheduler, "node 1 is a member", () -> nodes.ref(1) != null);
        assertThat(nodes.client("c0").inbox().copies()).containsExactly(1L);
        nodes.node(1).leave(true);
        assertThat(nodes.ownedBy(1)).isEmpty();
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, nodes.owner(client), "1"));
    }
}
