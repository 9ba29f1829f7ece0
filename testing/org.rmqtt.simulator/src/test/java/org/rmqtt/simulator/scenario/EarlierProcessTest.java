package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** What an earlier process has left in the journal of a node. */
class EarlierProcessTest extends ScriptedScenario {
    /** Kills the process of a node, if it has one, and starts one without the cluster plug-in. */
    private void restartStandalone(long id) {
        SimNode node = cluster.node(id);
        node.kill();
        node.startStandalone();
        until("node " + id + " is ready", node::isReady);
    }

    @Test
    void itsSessionsGetMessagesAgainAndItsWills() {
        create(SimCluster.Settings.of(1)).start();
        subscribers(List.of("a"), 1, "#", QoS.AT_LEAST_ONCE);
        SimClient dies = client("dies").withWill(QoS.AT_LEAST_ONCE);
        connect(dies, 1);

        restartStandalone(1);

        assertThat(hasSession("a", 1)).isTrue();
        route("new");
        assertThat(receive("a", 1)).containsExactlyInAnyOrder(dies.willText(0), "new");
    }

    /** The store holds replicas, and other nodes forget those of a node that has another store. */
    @Test
    void itsStoreHasTheNumberThatItHad() {
        create(SimCluster.Settings.of(3)).start();
        propagate();
        long number = broker(1).cluster().replicas().identity().announce();
        restartStandalone(1);
        assertThat(broker(1).cluster().replicas().identity().announce()).isEqualTo(number);
    }

    @Test
    void aSubscriptionIsConfirmedWhenItIsKept() {
        create(SimCluster.Settings.of(1)).start();
        SimClient client = persistent("a", 1);
        propagate();
        cluster.node(1).disk().volume().hang(1500);
        client.subscribe("t", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(1000);
        assertThat(client.subAcks()).isEmpty();
        until("the SUBACK arrives", client::isQuiet);
    }

    @Test
    void aSessionThatTheClusterWentOnWithIsNotMergedWithWhatWasLeft() {
        create(SimCluster.Settings.of(3));
        restartStandalone(3);
        subscribers(List.of("known", "unknown", "back"), 3);
        cluster.node(3).kill();

        found(1L, 2L);
        subscribers(List.of("known", "back"), 1);
        restartStandalone(3);
        beginMove("back", 3);
        route(3, "while alone");
        join(3);
        propagate();

        assertThat(owner("known")).isEqualTo(1);
        assertThat(owner("unknown")).isEqualTo(3);
        assertThat(owner("back")).isEqualTo(3);
        assertThat(hasSession("known", 3)).isFalse();
        route("in the cluster");
        expectAt("known", 1, "in the cluster");
        expectAt("unknown", 3, "while alone", "in the cluster");
        poll(
                "the records of the standalone sessions are dropped",
                () -> records(3).stream()
                        .noneMatch(record -> record.hasClient()
                                || record.hasSubscription()
                                || record.getCopy().getOwnerSession() != 0));
    }
}
