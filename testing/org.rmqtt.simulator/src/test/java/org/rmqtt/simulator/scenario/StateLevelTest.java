package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;

/** Nodes raise the state level of a new or an old log while they join. */
class StateLevelTest extends ScriptedScenario {
    private static final int OLD_MAX_LEVEL = 2;

    @BeforeEach
    void createCluster() {
        create(3);
    }

    private void startTogether() {
        cluster.nodes().forEach(SimNode::start);
        until(
                "a node is a member",
                () -> cluster.nodes().stream()
                        .anyMatch(node ->
                                node.broker() != null && node.broker().cluster().isMember()));
        assertThat(cluster.log().state().level())
                .as("when the first node accepts clients")
                .isEqualTo(BrokerState.LEVEL);
        cluster.start();
    }

    @Test
    void aNewClusterIsAtTheHighestLevelBeforeItsFirstClient() {
        startTogether();
        beginMove("first", 2);
        until("the claim is committed", () -> state("first") != null);
        assertThat(state("first").inbox().copies()).hasSize(2).contains(2L);
    }

    /** Commits what a node of an old release does for a new subscriber. */
    private void commitSubscriber(NodeRef node, String client, boolean isOnline) {
        cluster.log().append(new Command.Claim(node, client, 1, false, BrokerState.NEVER_EXPIRES, null, 100, now()));
        long epoch = state(client).epoch();
        Command.Filter filter =
                new Command.Filter(TopicFilter.parse("t").orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE));
        cluster.log().append(new Command.Subscribe(node, client, epoch, 1, List.of(filter), false));
        if (!isOnline) {
            cluster.log()
                    .append(new Command.Disconnected(node, client, epoch, BrokerState.NEVER_EXPIRES, false, now()));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "1, 4", "2, 4"})
    void nodesThatRestartTogetherTakeOverALogOfAnOldLevel(int level, int oldNodes) {
        // a fourth node does not come back
        for (long id = 1; id <= oldNodes; id++) {
            cluster.log().append(new Command.NodeUp(id, id, 1, OLD_MAX_LEVEL, now()));
        }
        cluster.log().append(new Command.SetLevel(level));
        for (int i = 0; i < CLIENTS.size(); i++) {
            commitSubscriber(incarnation(1 + i % oldNodes), CLIENTS.get(i), i >= CLIENTS.size() / 2);
        }
        assertThat(cluster.log().state().level()).isEqualTo(level);

        startTogether();

        awaitReplicas(CLIENTS);
        await(submit(2, message("after the upgrade")));
        for (String client : CLIENTS) {
            assertThat(state(client).subscriptions())
                    .extracting(Subscription::text)
                    .containsExactly("t");
            expectAt(client, owner(client), "after the upgrade");
        }
    }
}
