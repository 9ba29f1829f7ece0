package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command.NodeRef;

/** What becomes of sessions whose node leaves the cluster, gracefully or because it is declared down. */
class LeavingNodeTest extends ScriptedScenario {
    private void startWithOfflineSessionsAt(long node) {
        start(3);
        subscribers(CLIENTS, node);
        disconnect(CLIENTS);
    }

    /** Leaving blocks a thread of the node, and the scheduler returns from that only at its end: the script runs as an event. */
    private void whileNode2Leaves(boolean drains, Runnable script) {
        cluster.scheduler().afterMillis(10, () -> {
            assertThat(broker(2).cluster().isLeaving()).isTrue();
            script.run();
        });
        leave(2, drains);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsOnItsWayToANodeThatLeavesFollowsItsSessions(boolean drains) {
        startWithOfflineSessionsAt(2);
        route("1");
        mute(1, 2);
        route("2");
        whileNode2Leaves(drains, () -> {
            until("its sessions have new owners", () -> ownedBy(2).isEmpty());
            route("3");
            unmute(1, 2);
        });
        CLIENTS.forEach(client -> expectAt(client, owner(client), "1", "2", "3"));
    }

    @Test
    void aClientThatComesBackToTheNodeThatWasGivenUpGetsWhatThatHadForIt() {
        startWithOfflineSessionsAt(2);
        mute(2, 1);
        route("accepted, but not acknowledged");
        isolate(2);
        declareDown(incarnation(2));
        unmute(2, 1);
        reconnect(2);
        awaitMember(2);
        move(CLIENTS, 2);
        CLIENTS.forEach(client -> expectAt(client, 2, "accepted, but not acknowledged"));
    }

    @Test
    void aNodeThatIsBackDoesNotBringClientsThatHaveLeftMeanwhile() {
        start(3);
        cleanSubscriber("leaves", 2, "t", QoS.AT_MOST_ONCE);
        cleanSubscriber("stays", 2, "t", QoS.AT_MOST_ONCE);
        cluster.log().setHeld(2, true);
        client("leaves").disconnect();
        propagate();
        declareDown(incarnation(2));
        cluster.log().setHeld(2, false);
        awaitMember(2);
        assertThat(List.of("leaves", "stays"))
                .filteredOn(client -> state(client) != null && state(client).isOnline())
                .containsExactly("stays");
    }

    /** Declared down, it would lose the sessions of its connected clients to other nodes. */
    @Test
    void aLeavingNodeIsNotDeclaredDownThoughItSendsNoHeartbeats() {
        // node 1 leads and detects failures
        create(1, new SimCluster.Settings(3, Duration.ofSeconds(1), 64 << 20, 256 << 20));
        cluster.log().limitVoters(1);
        cluster.start();
        settle();
        NodeRef leaving = incarnation(2);

        cluster.log().setHeld(2, true);
        whileNode2Leaves(false, () -> {
            cluster.scheduler().runFor(3000);
            assertThat(incarnation(2)).isEqualTo(leaving);
            cluster.log().setHeld(2, false);
        });
    }

    /** A node with a full disk is such a node: its log has stopped, and its heartbeats have not. */
    @Test
    void aSubscriptionDoesNotWaitForANodeThatIsDeclaredDownAndStillSends() {
        start(3);
        cluster.log().disconnect(3);
        declareDown(incarnation(3));
        // node 3 sends heartbeats
        cluster.scheduler().runFor(2000);

        subscriber("c", 1);

        assertThat(broker(1).counters().sum(Counter.SUBSCRIBE_ACK_TIMEOUT)).isZero();
    }
}
