package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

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

    private void joinTogether() {
        cluster.nodes().forEach(SimNode::startPlugin);
        until("all nodes are members", () -> cluster.nodes().stream()
                .allMatch(node -> node.isReady() && node.broker().cluster().isMember()));
        cluster.scheduler().runFor(3000);
    }

    private void leaveInTurn() {
        for (SimNode node : cluster.nodes()) {
            node.stopPlugin();
            until("node " + node.id() + " has left", node::isReady);
        }
    }
}
