package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;

/** Nodes raise the state level of a new or an old log while they join. */
class StateLevelTest {
    private static final int OLD_MAX_LEVEL = 2;

    private final TestCluster nodes = TestCluster.unjoined(3);

    private void startTogether() {
        nodes.all().forEach(node -> nodes.net().connect(node.id));
        TestScheduler.runUntil(nodes.scheduler, "a node is a member", () -> nodes.all().stream()
                .anyMatch(node -> node.cluster.isMember()));
        assertThat(nodes.net().committed.level())
                .as("when the first node accepts clients")
                .isEqualTo(BrokerState.LEVEL);
        nodes.all().forEach(node -> nodes.awaitMember(node.id));
    }

    @Test
    void aNewClusterIsAtTheHighestLevelBeforeItsFirstClient() {
        startTogether();
        nodes.apply(nodes.claim("first", 2));
        assertThat(nodes.client("first").inbox().copies()).hasSize(2).contains(2L);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "1, 4", "2, 4"})
    void nodesThatRestartTogetherTakeOverALogOfAnOldLevel(int level, int oldNodes) {
        // a fourth node does not come back
        for (long id = 1; id <= oldNodes; id++) {
            nodes.apply(new Command.NodeUp(id, id, 1, OLD_MAX_LEVEL, 1));
        }
        nodes.apply(new Command.SetLevel(level));
        List<NodeRef> old = nodes.net().committed.with(BrokerState::nodes);
        for (int i = 0; i < TestCluster.CLIENTS.size(); i++) {
            String client = TestCluster.CLIENTS.get(i);
            nodes.apply(new Command.Claim(
                    old.get(i % oldNodes), client, i + 1, false, BrokerState.NEVER_EXPIRES, null, 100, 1));
            nodes.subscribe(client, "t", QoS.AT_LEAST_ONCE);
            if (i < TestCluster.CLIENTS.size() / 2) {
                nodes.disconnect(client);
            }
        }
        assertThat(nodes.net().committed.level()).isEqualTo(level);

        startTogether();

        nodes.awaitReplicas(TestCluster.CLIENTS);
        nodes.await(nodes.node(2).publish(TestCluster.message("after the upgrade")));
        for (String client : TestCluster.CLIENTS) {
            assertThat(nodes.client(client).subscriptions())
                    .extracting(Subscription::text)
                    .containsExactly("t");
            nodes.awaitHeld(client, nodes.owner(client), "after the upgrade");
        }
    }
}
