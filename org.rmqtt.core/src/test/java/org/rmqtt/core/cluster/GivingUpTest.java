package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.StateObserver;

/** Nodes 1 and 2 keep a session, and are gone; node 3 is there. */
class GivingUpTest {
    private final BrokerState state = new BrokerState(new StateObserver() {}, BrokerState.KEEPS_INBOXES);
    private final GivingUp givingUp = new GivingUp(
            SystemEnvironment.INSTANCE,
            reader -> CompletableFuture.completedFuture(reader.apply(state)),
            (command, reply) -> reply.onReply(apply(command)));
    private long index;

    private CommandReply apply(Command command) {
        return state.apply(++index, command);
    }

    private NodeRef up(long node) {
        return ((CommandReply.Up) apply(new Command.NodeUp(node, node, 1, BrokerState.KEEPS_INBOXES, 0, 100 + node)))
                .node();
    }

    @BeforeEach
    void loseTwoNodes() {
        up(1);
        apply(new Command.SetLevel(BrokerState.KEEPS_INBOXES));
        NodeRef first = up(1);
        NodeRef second = up(2);
        apply(new Command.Claim(first, "c", 1, true, 100, null, 10, 0));
        up(3);
        apply(new Command.NodeDown(first, 0));
        assertThat(ReplicaMetrics.of(state)).isEqualTo(new ReplicaMetrics(1, Map.of()));
        apply(new Command.NodeDown(second, 0));
    }

    private int giveUp(Long... nodes) {
        return givingUp.of(List.of(nodes)).toCompletableFuture().join();
    }

    @Test
    void endsWhatOnlyLostNodesHave() {
        ReplicaMetrics waiting = ReplicaMetrics.of(state);
        assertThat(waiting).isEqualTo(new ReplicaMetrics(0, Map.of("node_1_or_node_2", 1L)));
        assertThat(waiting.none()).isEqualTo(1);
        assertThat(giveUp(1L)).as("node 2 may come back").isZero();
        assertThat(giveUp(1L, 2L)).isEqualTo(1);
        assertThat(state.client("c")).isNull();
        assertThat(ReplicaMetrics.of(state)).isEqualTo(ReplicaMetrics.NONE);
    }

    @Test
    void refusesWhatMayNotBeLost() {
        assertThatThrownBy(() -> giveUp(2L, 3L)).hasMessageContaining("these nodes are up: [3]");
        assertThat(state.client("c")).isNotNull();
        BrokerState before = new BrokerState(new StateObserver() {});
        GivingUp early = new GivingUp(
                SystemEnvironment.INSTANCE,
                reader -> CompletableFuture.completedFuture(reader.apply(before)),
                (command, reply) -> reply.onReply(before.apply(1, command)));
        assertThatThrownBy(() -> early.of(List.of(2L)).toCompletableFuture().join())
                .hasMessageContaining("sessions are not replicated: this node is not in a Raft cluster");
    }
}
