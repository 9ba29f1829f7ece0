package org.rmqtt.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.StateObserver;
import org.rmqtt.topic.tree.TopicTrees;

class RoutingReindexTest {
    private final TopicIndexes next = new TopicTrees();
    private final BrokerState state = new BrokerState(new StateObserver() {});
    private final RoutingTable table = tableOf(state);
    private final Routing routing = new Routing(table);

    private static RoutingTable tableOf(BrokerState state) {
        RoutingTable table = new RoutingTable(1, 1, clientId -> null, new TopicTrees());
        table.fill(state);
        state.observe(table);
        return table;
    }

    private CommandReply apply(Command command) {
        return state.apply(state.appliedIndex() + 1, command);
    }

    private List<FilterRoutes> match(String topic) {
        List<FilterRoutes> found = new ArrayList<>();
        table.match(topic, found::add);
        return found;
    }

    @Test
    void theNewIndexHasTheSameRoutes() {
        Command.NodeRef node = ((CommandReply.Up) apply(new Command.NodeUp(2, 2, 1, BrokerState.LEVEL, 0))).node();
        apply(new Command.Claim(
                node,
                "c",
                1,
                true,
                0,
                null,
                10,
                0,
                List.of(),
                new Claimant(1, Claimant.Takeover.SHARE),
                0,
                LastConnect.NONE,
                0));
        List<Command.Filter> filters = Stream.of("a/b", "a/+", "$share/g/a/#", "other")
                .map(text -> new Command.Filter(
                        TopicFilter.parse(text).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE)))
                .toList();
        apply(new Command.Subscribe(node, "c", state.client("c").epoch(), 1, filters, false));
        List<FilterRoutes> before = match("a/b");

        assertThat(routing.reindex(next, state)).isTrue();

        assertThat(table.indexes()).isSameAs(next);
        assertThat(match("a/b")).hasSize(3).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void aTableIsNotRebuiltUnderTheLockOfAnotherState() {
        assertThat(routing.reindex(next, new BrokerState(new StateObserver() {})))
                .isFalse();
        assertThat(table.indexes()).isNotSameAs(next);
    }

    @Test
    void aTableThatWasFilledDuringTheChangeGetsTheNewIndex() {
        RoutingTable late = tableOf(new BrokerState(new StateObserver() {}));
        routing.reindex(next, state);

        routing.replace(late);

        assertThat(late.indexes()).isSameAs(next);
    }
}
