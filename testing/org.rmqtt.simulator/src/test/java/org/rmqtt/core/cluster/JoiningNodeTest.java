package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** What happens to others while a node is on its way into the cluster. */
class JoiningNodeTest {
    private final TestCluster nodes = new TestCluster(3);

    @Test
    void anAdopterThatDiesWhileTheOwnerComesBackOwesItNothing() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 2));
        nodes.net().hold(2);
        // or node 3 could give up the replicas on node 2 and die with the only ones
        nodes.net().hold(3);
        nodes.apply(new Command.NodeDown(nodes.ref(2), 1));
        List<String> adopted = nodes.ownedBy(3);
        assertThat(adopted).isNotEmpty();
        NodeRef adopter = nodes.ref(3);
        nodes.kill(3);
        nodes.route("not acknowledged by the adopter");
        int[] imports = new int[1];
        nodes.net()
                .behind(command -> command instanceof Command.Import && ++imports[0] == TestCluster.CLIENTS.size()
                        ? new Command.NodeDown(adopter, 1)
                        : null);
        nodes.net().release(2);
        nodes.awaitMember(2);
        adopted.forEach(client -> nodes.awaitHeld(client, 2, "not acknowledged by the adopter"));
    }

    @Test
    void whatANodeAdoptsBeforeItHasJoinedGetsWhatTheDeadNodeHasNotAcknowledged() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 3));
        NodeRef dead = nodes.ref(3);
        nodes.kill(3);
        nodes.route("not acknowledged by the dead");
        nodes.net()
                .behind(command -> command instanceof Command.NodeUp up && up.nodeId() == 2
                        ? new Command.NodeDown(dead, 1)
                        : null);
        nodes.apply(new Command.NodeDown(nodes.ref(2), 1));
        nodes.awaitMember(2);
        List<String> adopted = nodes.ownedBy(2);
        assertThat(adopted).isNotEmpty();
        adopted.forEach(client -> nodes.awaitHeld(client, 2, "not acknowledged by the dead"));
    }

    @Test
    void publishersAreNotReadFromWhenANodeKnowsThatItWasGivenUp() {
        IdleClient client = new IdleClient(nodes.node(2));
        List<Boolean> held = new ArrayList<>();
        nodes.net().before(command -> {
            if (command instanceof Command.NodeUp up && up.nodeId() == 2) {
                held.add(!client.isRead());
            }
            return null;
        });
        SimExecutor loop = nodes.node(2).loop().thread();
        loop.setStalled(true);
        nodes.net().commit(new Command.NodeDown(nodes.ref(2), 1));
        nodes.hop();
        loop.setStalled(false);
        nodes.awaitMember(2);

        assertThat(held).as("when the others hear that it is back").containsExactly(true);
        nodes.until("its publishers go on", client::isRead);
    }

    @Test
    void aNodeThatWasOutOfTouchReadsNoPublishersUntilItHasCaughtUp() {
        Duration timeout = Duration.ofSeconds(2);
        TestNode two = nodes.node(2);
        IdleClient client = new IdleClient(two);
        two.cluster.configure(new ClusterSettings(
                timeout,
                false,
                false,
                timeout,
                timeout,
                ClusterSettings.DEFAULT.peers(),
                ClusterSettings.DEFAULT.replicas(),
                false));
        nodes.connect("moves", 2);
        nodes.kill(2);
        nodes.apply(nodes.claim("moves", 1));
        nodes.apply(nodes.claim("other", 1));
        nodes.until(
                "node 2 hears nobody",
                () -> !two.cluster.liveness.hearsMajority(two.cluster.log().status(), timeout.toNanos() / 2));
        // after the next beat
        nodes.scheduler.runFor(timeout.toMillis() / 2);
        assertThat(client.isRead()).isTrue();
        nodes.net().place(2).caughtUp = new CompletableFuture<>();
        nodes.net().beginToRevive(2);
        assertThat(client.isRead())
                .as("with the first command that it has missed")
                .isFalse();
        nodes.net().revive(2);
        nodes.hop();
        assertThat(client.isRead())
                .as("before the log says that it has caught up")
                .isFalse();
        nodes.net().place(2).caughtUp.complete(null);
        nodes.until("its publishers go on", client::isRead);
    }

    @Test
    void theWholeClusterGetsTheWillsThatANodeOwesWhenItComesUp() {
        nodes.connect("subscriber", 2);
        long[] connections = new long[1];
        for (String client : TestCluster.CLIENTS) {
            Will will = new Will("t", client.getBytes(), QoS.AT_LEAST_ONCE, false, 0, MessageProperties.NONE);
            nodes.apply(new Command.Claim(nodes.ref(1), client, ++connections[0], true, 0, will, 100, 1));
        }
        nodes.restart(1);
        List<String> got = new ArrayList<>();
        nodes.until("all wills have come", () -> {
            got.addAll(nodes.node(2).take("subscriber"));
            return got.size() >= TestCluster.CLIENTS.size();
        });
        assertThat(got).containsExactlyInAnyOrderElementsOf(TestCluster.CLIENTS);
        nodes.hop();
    }

    /** Sessions find their adopter with its NodeUp, and their clients connect elsewhere before it has joined. */
    @Test
    void whatWasForANodeBeforeItHasJoinedFollowsTheClientsThatHaveGoneMeanwhile() {
        TestCluster.CLIENTS.forEach(client -> nodes.connect(client, 1));
        nodes.kill(1);
        nodes.route(2, "1");
        Iterator<String> clients = TestCluster.CLIENTS.iterator();
        nodes.net().behind(command -> {
            boolean isNext =
                    command instanceof Command.NodeUp up && up.nodeId() == 1 || command instanceof Command.Claim;
            return isNext && clients.hasNext() ? nodes.claim(clients.next(), 3) : null;
        });
        nodes.restart(1);
        nodes.route(2, "2");
        TestCluster.CLIENTS.forEach(client -> nodes.awaitHeld(client, 3, "1", "2"));
    }

    /** A frame can complete the hand-over of a session, which would be dropped if its new owner were still unknown. */
    @Test
    void aNodeKnowsItsPeersBeforeItAcceptsFramesForItsNewIncarnation() {
        PeerHub hub = new TestNode(4).cluster.hub;
        NodeRef own = new NodeRef(4, 100);
        List<NodeRef> whileReading = new ArrayList<>();
        List<NodeRef> up = List.of(nodes.ref(1), own);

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
        assertThat(hub.peers()).containsExactly(nodes.ref(1));
    }
}
