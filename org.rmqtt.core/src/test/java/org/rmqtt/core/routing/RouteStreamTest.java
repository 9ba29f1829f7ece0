package org.rmqtt.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.StateObserver;
import org.rmqtt.topic.tree.TopicTrees;

class RouteStreamTest implements RouteListener {

    private final List<String> calls = new ArrayList<>();
    private final List<Long> indexes = new ArrayList<>();
    private final RouteStream stream =
            new RouteStream(new Hooks(SystemEnvironment.INSTANCE, new Counters(SystemEnvironment.INSTANCE, 1))
                    .monitor()
                    .guard("test", this));
    private final Side first = new Side();
    private final Routing routing = new Routing(first.table);

    /** A state with its table, and with the clients of another node. */
    private static final class Side {
        final BrokerState state = new BrokerState(new StateObserver() {});
        final RoutingTable table = new RoutingTable(1, 1, clientId -> null, new TopicTrees());
        final Command.NodeRef node;

        Side() {
            table.fill(state);
            state.observe(table);
            node = ((CommandReply.Up) apply(new Command.NodeUp(2, 2, 1, BrokerState.LEVEL, 0))).node();
        }

        CommandReply apply(Command command) {
            return state.apply(state.appliedIndex() + 1, command);
        }

        /** Starts a clean session, which ends the previous one. */
        void connect(String clientId, String... texts) {
            apply(new Command.Claim(
                    node,
                    clientId,
                    state.appliedIndex(),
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
            List<Command.Filter> filters = Stream.of(texts)
                    .map(text -> new Command.Filter(
                            TopicFilter.parse(text).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE)))
                    .toList();
            apply(new Command.Subscribe(node, clientId, state.client(clientId).epoch(), 1, filters, false));
        }
    }

    @Override
    public void reset(List<String> filters) {
        calls.add(filters.stream().sorted().toList().toString());
    }

    @Override
    public void added(String filter) {
        calls.add("+" + filter);
    }

    @Override
    public void removed(String filter) {
        calls.add("-" + filter);
    }

    @Test
    void aSnapshotIsFollowedByEachChangeUntilTheEnd() {
        first.connect("one", "a", "$share/g/b");
        first.connect("$rmqtt/feed/0/rmqtt-bridge-egress-mqtt/x", "a");
        assertThat(routing.attach(stream, first.state)).isTrue();
        first.connect("one", "c");
        routing.detach(stream);
        first.connect("two", "d");
        assertThat(calls).containsExactly("[a, a, b]", "-a", "-b", "+c");
    }

    @Override
    public void applied(long index) {
        indexes.add(index);
    }

    @Test
    void theSnapshotAndEachCommandHaveTheirLogIndex() {
        long start = first.state.appliedIndex();
        routing.attach(stream, first.state);
        first.connect("one", "a");
        assertThat(indexes).containsExactly(start, start + 1, start + 2);
    }

    @Test
    void linksAndNotesAreNoSubscribers() {
        first.connect("$link/x", "a");
        routing.attach(stream, first.state);
        first.connect("$tenant/t/$link/x", "a");
        first.connect("$rmqtt/feed/0/rmqtt-link/x", "a");
        first.connect("my$link/x", "$rmqtt/as/full", "b");
        assertThat(calls).containsExactly("[]", "+b");
    }

    @Test
    void aNewTableStartsOverAndSilencesTheOldOne() {
        Side second = new Side();
        second.connect("one", "a");
        assertThat(routing.attach(stream, second.state)).isFalse();
        routing.attach(stream, first.state);
        routing.replace(second.table);
        first.connect("old", "b");
        second.connect("new", "c");
        assertThat(calls).containsExactly("[]", "[a]", "+c");
    }
}
