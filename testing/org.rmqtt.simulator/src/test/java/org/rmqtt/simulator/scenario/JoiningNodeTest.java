package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** What happens to clients and to other nodes while a node joins the cluster. */
class JoiningNodeTest extends ScriptedScenario {
    @BeforeEach
    void startCluster() {
        start(3);
    }

    /** A client that receives its own messages, which shows whether its node reads from publishers. */
    private SimClient echoClient(long node) {
        SimClient client = client("echo", true);
        connect(client, node);
        subscribe(client, "echo", QoS.AT_MOST_ONCE);
        assertThat(isRead(client, "connected")).isTrue();
        return client;
    }

    private boolean isRead(SimClient client, String text) {
        client.publish("echo", text, QoS.AT_MOST_ONCE);
        propagate();
        return client.hasReceived(text);
    }

    @Test
    void anAdopterThatDiesWhileTheOwnerComesBackOwesItNothing() {
        subscribers(CLIENTS, 2);
        cluster.log().setHeld(2, true);
        // or node 3 could give up the replicas on node 2 and die with the only ones
        cluster.log().setHeld(3, true);
        declareDown(incarnation(2));
        List<String> adopted = ownedBy(3);
        assertThat(adopted).isNotEmpty();
        NodeRef adopter = incarnation(3);
        isolate(3);
        route("not acknowledged by the adopter");
        cluster.log().onCommit(command -> {
            if (command instanceof Command.NodeUp) {
                commitDown(adopter);
            }
        });
        cluster.log().setHeld(2, false);
        awaitMember(2);
        adopted.forEach(client -> expectAt(client, 2, "not acknowledged by the adopter"));
    }

    @Test
    void whatANodeAdoptsBeforeItHasJoinedGetsWhatTheDeadNodeHasNotAcknowledged() {
        subscribers(CLIENTS, 3);
        NodeRef dead = incarnation(3);
        isolate(3);
        route("not acknowledged by the dead");
        cluster.log().onCommit(command -> {
            if (command instanceof Command.NodeUp) {
                commitDown(dead);
            }
        });
        declareDown(incarnation(2));
        awaitMember(2);
        List<String> adopted = ownedBy(2);
        assertThat(adopted).isNotEmpty();
        adopted.forEach(client -> expectAt(client, 2, "not acknowledged by the dead"));
    }

    @Test
    void publishersAreNotReadFromWhenANodeKnowsThatItWasGivenUp() {
        SimClient client = echoClient(2);
        setStalled(2, true);
        declareDown(incarnation(2));
        assertThat(incarnation(2)).as("before its loops have stopped reading").isNull();
        // the node does not learn that it is up again
        cluster.log().onCommit(command -> cluster.node(2).applier().setStalled(command instanceof Command.NodeUp));
        setStalled(2, false);
        until("the others hear that it is back", () -> incarnation(2) != null);

        assertThat(isRead(client, "held")).isFalse();
        cluster.node(2).applier().setStalled(false);
        awaitMember(2);
        until("its publishers continue", () -> client.hasReceived("held"));
    }

    @Test
    void aNodeThatWasOutOfTouchReadsNoPublishersUntilItHasCaughtUp() {
        SimClient client = echoClient(2);
        subscriber("moves", 2);
        isolate(2);
        move("moves", 1);
        client("other").connect(cluster.node(1));
        cluster.scheduler().runFor(ClusterSettings.DEFAULT.nodeDownTimeout().toMillis());
        assertThat(isRead(client, "while isolated")).isTrue();

        long applied = broker(2).cluster().stateMachine().applied();
        cluster.log().setBarriersHeld(2, true);
        cluster.node(2).applier().stallAfter(1);
        reconnect(2);
        until(
                "it has applied an entry",
                () -> broker(2).cluster().stateMachine().applied() > applied);
        assertThat(isRead(client, "first"))
                .as("with the first command that it has missed")
                .isFalse();
        cluster.node(2).applier().setStalled(false);
        awaitApplied(2);
        assertThat(isRead(client, "second"))
                .as("before the log says that it has caught up")
                .isFalse();
        cluster.log().setBarriersHeld(2, false);
        propagate();
        assertThat(isRead(client, "third")).isTrue();
    }

    @Test
    void theWholeClusterGetsTheWillsThatANodeOwesWhenItComesUp() {
        subscribers(List.of("subscriber"), 2, "will/#", QoS.AT_LEAST_ONCE);
        CLIENTS.forEach(id -> connect(client(id, true).withWill(QoS.AT_LEAST_ONCE), 1));
        restart(1);
        List<String> received = new ArrayList<>();
        poll("all wills have arrived", () -> {
            received.addAll(receive("subscriber", 2));
            return received.size() >= CLIENTS.size();
        });
        assertThat(received)
                .containsExactlyInAnyOrderElementsOf(
                        CLIENTS.stream().map(id -> client(id).willText(0)).toList());
    }

    /** Sessions find their adopter with its NodeUp, and their clients connect elsewhere before it has joined. */
    @Test
    void whatWasForANodeBeforeItHasJoinedFollowsTheClientsThatHaveGoneMeanwhile() {
        subscribers(CLIENTS, 1);
        NodeRef before = incarnation(1);
        isolate(1);
        route(2, "1");
        beginRestart(1);
        until(
                "node 1 has a new incarnation",
                () -> incarnation(1) != null && !incarnation(1).equals(before));
        cluster.node(1).applier().setStalled(true);
        move(CLIENTS, 3);
        assertThat(isMember(1)).isFalse();
        cluster.node(1).applier().setStalled(false);
        awaitMember(1);
        route(2, "2");
        CLIENTS.forEach(client -> expectAt(client, 3, "1", "2"));
    }

    /** A frame can complete the hand-over of a session, which would be dropped if its new owner were still unknown. */
    @Test
    void aNodeKnowsItsPeersBeforeItAcceptsFramesForItsNewIncarnation() {
        leave(3, false);
        PeerHub hub = broker(3).cluster().hub();
        NodeRef own = new NodeRef(3, 100);
        List<NodeRef> whileReading = new ArrayList<>();
        List<NodeRef> up = List.of(incarnation(1), own);

        hub.join(own, new AbstractList<>() {
            @Override
            public NodeRef get(int index) {
                whileReading.add(hub.own());
                return up.get(index);
            }

            @Override
            public int size() {
                return up.size();
            }
        });

        assertThat(whileReading).isNotEmpty().doesNotContain(own);
        assertThat(hub.own()).isEqualTo(own);
        assertThat(hub.peers()).containsExactly(incarnation(1));
    }
}
