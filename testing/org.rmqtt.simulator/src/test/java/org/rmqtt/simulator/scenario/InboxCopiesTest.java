package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** The messages of a session are on two nodes, and are recovered from either one. */
class InboxCopiesTest extends ScriptedScenario {

    private void startWithSessionsAt(long node) {
        start(3);
        subscribers(CLIENTS, node);
        awaitAllReplicas();
    }

    private void awaitAllReplicas() {
        awaitReplicas(CLIENTS);
    }

    @Test
    void whatADeadNodeHasAcknowledgedIsAtItsSecondNode() {
        startWithSessionsAt(3);
        route("1");
        route("2");
        NodeRef owner = incarnation(3);
        isolate(3);
        declareDown(owner);
        route("3");
        assertThat(ownedBy(1)).isNotEmpty().allSatisfy(client -> expectAt(client, 1, "1", "2", "3"));
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "1", "2", "3"));
    }

    @Test
    void aSessionGoesOnWhoseNodeDiedBeforeItHadToldTheSecondOneAnything() {
        start(3);
        mute(3, 1);
        mute(3, 2);
        subscribers(CLIENTS, 3);
        cluster.log().setHeld(3, true);
        awaitAllReplicas();
        route("1");
        isolate(3);
        declareDown(incarnation(3));
        route("2");
        CLIENTS.forEach(client -> expectAt(client, owner(client), "1", "2"));
    }

    @Test
    void aMessageFollowsAClientOnceForEachMove() {
        startWithSessionsAt(3);
        mute(1, 2);
        mute(1, 3);
        route("1");
        int moves = 20;
        for (int move = 0; move < moves; move++) {
            move("c0", 2 + move % 2);
            propagate();
        }
        assertThat(await(runtime(1).streams()).stream()
                        .mapToLong(lane -> lane.to().messages() + lane.to().waiting())
                        .sum())
                .as("with the few questions about copies")
                .isBetween(1L + moves, 4L * moves);
        unmute(1, 2);
        unmute(1, 3);
        expectAt("c0", 3, "1");
    }

    @Test
    void aSessionTakesNothingMoreThoughItsLoopHasNotHeardOfTheMove() {
        startWithSessionsAt(3);
        Session session = broker(3).registry().get("c0");
        assertThat(session.takes(Long.MAX_VALUE)).isTrue();
        setStalled(3, true);
        move("c0", 2);
        awaitApplied(3);
        assertThat(session.takes(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void aClientThatComesBackIsServedBeforeAnybodyKnowsThatItsNodeIsDead() {
        startWithSessionsAt(3);
        route("1");
        isolate(3);
        route("2");
        move(CLIENTS, 1);
        route("3");
        CLIENTS.forEach(client -> expectAt(client, 1, "1", "2", "3"));
    }

    @Test
    void aClientIsServedThoughItsNodeDoesNotHearTheOnlyOneWithItsSession() {
        startWithSessionsAt(3);
        route("1");
        mute(2, 3);
        mute(3, 2);
        cluster.network().reset(2, 3);
        cluster.log().setHeld(3, true);
        propagate();
        cluster.log().append(keptBy3("c0"));
        move("c0", 2);
        assertThat(state("c0").inbox().copies()).containsExactly(3L);
        cluster.log().setHeld(3, false);
        route("2");
        expectAt("c0", 2, "1", "2");
    }

    /** The follower is removed, as when its node is silent. */
    private Command keptBy3(String client) {
        long configuration = state(client).inbox().configuration();
        return new Command.Keep(
                incarnation(3), List.of(incarnation(3)), List.of(new Command.Inbox(client, configuration)));
    }

    @Test
    void whatIsPublishedWhileANodeComesBackIsThere() {
        create(3).node(1).startStorage();
        cluster.start();
        subscribers(CLIENTS, 1);
        awaitAllReplicas();
        route(2, "1");
        NodeRef before = incarnation(1);

        cluster.log().onCommit(command -> {
            if (command instanceof Command.NodeUp) {
                // the join continues only when its loops run again
                setStalled(1, true);
            }
        });
        beginRestart(1);
        until(
                "it has a new incarnation",
                () -> owner("c0") == 1 && !state("c0").owner().equals(before));
        awaitApplied(2);
        CompletableFuture<Void> accepted = submit(2, message("2"));
        propagate();
        cluster.log().append(new Command.SetLevel(3));
        awaitApplied(2);
        assertThat(isMember(1)).as("it has joined").isFalse();
        setStalled(1, false);
        awaitMember(1);
        await(accepted);
        CLIENTS.forEach(client -> expectAt(client, owner(client), "1", "2"));
    }

    @Test
    void aWillThatADeadNodeSentButCouldNotKeepComesToItsSessions() {
        start(3);
        subscriber("here", 1);
        subscriber("there", 2);
        Message will = message("will", QoS.AT_LEAST_ONCE, Origin.Kind.LASTWILL, 77);
        route(3, will);
        expectAt("here", 1, "will");
        expectAt("there", 2, "will");
        // these have not had it, as if the disk of their node were full
        subscribers(CLIENTS, 3);
        awaitAllReplicas();
        NodeRef owner = incarnation(3);
        isolate(3);
        declareDown(owner);
        route(1, will);
        route("then");
        assertThat(ownedBy(1)).isNotEmpty().allSatisfy(client -> expectAt(client, 1, "will", "then"));
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "will", "then"));
        expectAt("here", 1, "then");
        expectAt("there", 2, "then");
    }

    @Test
    void whatASessionHoldsGoesWithItsClient() {
        startWithSessionsAt(3);
        route("1");
        move(CLIENTS, 1);
        route(3, "2");
        route("3");
        awaitAllReplicas();
        move(CLIENTS, 2);
        route("4");
        CLIENTS.forEach(client -> expectAt(client, 2, "1", "2", "3", "4"));
    }

    @Test
    void aClientThatMovesTakesNothingFromTheOthers() {
        start(3);
        subscriber("c0", 1);
        subscriber("c1", 1);
        subscriber("c2", 2);
        subscriber("c3", 3);
        propagate();
        beginMove("c0", 2);
        route(2, "1");
        propagate();
        expectAt("c1", 1, "1");
        expectAt("c2", 2, "1");
        expectAt("c3", 3, "1");
        expectAt("c0", 2, "1");
    }

    @Test
    void whatIsPublishedRightBeforeAClientMovesGoesWithIt() {
        startWithSessionsAt(3);
        for (int i = 0; i < 30; i++) {
            long from = 3L - i % 2;
            long to = 2L + i % 2;
            // the messages are routed before the nodes apply the claim
            cluster.nodes().forEach(node -> node.applier().setStalled(true));
            move("c0", to);
            CompletableFuture<Void> a = submit(from, message("a" + i));
            CompletableFuture<Void> b = submit(from, message("b" + i));
            CompletableFuture<Void> c = submit(1, message("c" + i));
            cluster.nodes().forEach(node -> node.applier().setStalled(false));
            until("all is accepted " + i, () -> a.isDone() && b.isDone() && c.isDone());
            until("c0 is complete", () -> !isRecovering("c0", to));
            propagate();
            assertThat(receive("c0", to)).as("round " + i).contains("a" + i, "b" + i, "c" + i);
        }
    }

    @Test
    void aNodeThatGoesOnAloneForAWhileBringsItsClientsBack() {
        startWithSessionsAt(3);
        route("1");
        leave(3, false);
        route(3, "2");
        join(3);
        awaitAllReplicas();
        CompletableFuture<Void> near = submit(3, message("3"));
        CompletableFuture<Void> far = submit(1, message("4"));
        until("all is accepted", () -> near.isDone() && far.isDone());
        CLIENTS.forEach(client -> assertThat(receive(client, 3)).contains("1", "2", "3", "4"));
    }

    @Test
    void whatWaitsAtANodeThatIsDeclaredDownGoesToWhereItsSessionsAre() {
        startWithSessionsAt(3);
        CompletableFuture<Void> first = submit(1, message("1"));
        until("the first message is accepted", first::isDone);
        NodeRef before = incarnation(3);
        isolate(3);
        CompletableFuture<Void> accepted = submit(3, message("2"));
        declareDown(before);
        reconnect(3);
        awaitMember(3);
        until("the message is accepted", accepted::isDone);
        CLIENTS.forEach(client -> {
            long node = owner(client);
            until(client + " is complete", () -> !isRecovering(client, node));
            assertThat(receive(client, node)).as(client).contains("1", "2");
        });
    }

    @Test
    void nodesThatGoOnAloneOneAfterTheOtherAcceptWhatIsPublished() {
        start(3);
        CLIENTS.forEach(client -> subscriber(client, 1 + CLIENTS.indexOf(client) % 3));
        awaitAllReplicas();
        for (long node = 1; node <= 3; node++) {
            route("before " + node);
            leave(node, false);
            CompletableFuture<Void> accepted = submit(node, message("alone"));
            until("node " + node + " accepts it", accepted::isDone);
        }
    }

    @Test
    void nodesThatLeaveOneRightAfterTheOtherLeaveTheirSessionsWhole() {
        start(3);
        subscribers(CLIENTS, 1);
        route("1");
        disconnect(CLIENTS);
        leave(1, false);
        leave(2, false);
        route(3, "2");
        CLIENTS.forEach(client -> expectAt(client, 3, "1", "2"));
    }

    @Test
    void aNodeThatLeavesWhenCopiesHaveJustBegunLeavesItsSessionsWhole() {
        start(3);
        subscribers(CLIENTS, 1);
        leave(1, false);
        route("1");
        // the sessions that a node imports have no follower at first
        join(1);
        assertThat(state("c0").inbox().copies()).containsExactly(1L);
        for (long follower : List.of(2L, 3L)) {
            cluster.scheduler().afterMillis(1000, cluster.network().cutLanes(1, follower));
        }
        leave(1, true);
        assertThat(ownedBy(1)).isEmpty();
        CLIENTS.forEach(client -> expectAt(client, owner(client), "1"));
    }
}
