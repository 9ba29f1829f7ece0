package org.rmqtt.core.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;

/** Which commands a keeper of copies gives; whether the promises hold with it is for the simulation. */
class ReplicaPlacementTest {
    private static final int MANY = 2500;

    private final BrokerState state = new BrokerState(new StateObserver() {}, BrokerState.KEEPS_INBOXES);
    private final List<Command.Keep> kept = new ArrayList<>();
    private final List<Set<Long>> filled = new ArrayList<>();
    private final List<Consumer<Boolean>> filling = new ArrayList<>();
    private final ReplicaPlacement keeper =
            new ReplicaPlacement(state::client, state::clients, new Inboxes(), this::submit, () -> {});
    private ReplicaPolicy policy = ReplicaPolicy.DEFAULT;
    private boolean fillsAtOnce = true;
    private boolean isLogThere = true;
    private boolean isRecovering;
    private long index;

    private final class Inboxes implements PrimaryInboxes {
        @Override
        public void fill(String clientId, long configuration, Set<Long> nodes, LongConsumer done) {
            ReplicaPlacementTest.this.fill(
                    clientId, configuration, nodes, isFilled -> done.accept(isFilled ? 0 : FAILED));
        }

        @Override
        public boolean needsSpace(String clientId) {
            return false;
        }

        @Override
        public boolean isRecovering(String clientId) {
            return isRecovering;
        }

        @Override
        public boolean isBackfilling(String clientId) {
            return false;
        }
    }

    private void fill(String client, long configuration, Set<Long> nodes, Consumer<Boolean> done) {
        assertThat(state.client(client).inbox().configuration()).isEqualTo(configuration);
        filled.add(nodes);
        if (fillsAtOnce) {
            done.accept(true);
        } else {
            filling.add(done);
        }
    }

    private void submit(Command command, ReplyHandler reply) {
        kept.add((Command.Keep) command);
        reply.onReply(isLogThere ? apply(command) : new CommandReply.Refused(CommandReply.Reason.UNAVAILABLE));
    }

    private CommandReply apply(Command command) {
        return state.apply(++index, command);
    }

    @BeforeEach
    void startTheFirst() {
        state.observe(keeper);
        up(1);
        apply(new Command.SetLevel(BrokerState.KEEPS_INBOXES));
        up(1);
    }

    private void up(long node) {
        apply(new Command.NodeUp(node, node, 1, BrokerState.KEEPS_INBOXES, 0, 100 + node));
    }

    private void connect(String client) {
        apply(new Command.Claim(node(1), client, index, true, 100, null, 10, 0));
    }

    private NodeRef node(long id) {
        return state.nodes().stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow();
    }

    private void look(Long... others) {
        keeper.look(
                node(1),
                List.of(others).stream().map(this::node).toList(),
                state.zones(),
                policy,
                ClusterCapacity.AVAILABLE);
    }

    private List<Long> copies(String client) {
        return state.client(client).inbox().copies();
    }

    @Test
    void anotherNodeIsFilledAsSoonAsThereIsOne() {
        connect("c");
        look();
        assertThat(keeper.single()).isEqualTo(1);
        assertThat(kept).isEmpty();
        up(2);
        look(2L);
        assertThat(copies("c")).containsExactly(1L, 2L);
        assertThat(filled).containsExactly(Set.of(1L, 2L));
        assertThat(keeper.single()).isZero();
        assertThat(keeper.onlyHere()).isZero();
    }

    @Test
    void withAMinimumOfOneASilentReplicaGoesBeforeAnotherNodeIsFilled() {
        policy = new ReplicaPolicy(2, 1);
        up(2);
        connect("c");
        up(3);
        look(2L, 3L);
        assertThat(kept).isEmpty();
        look(3L);
        assertThat(filled).containsExactly(Set.of(1L), Set.of(1L, 3L));
        assertThat(copies("c")).containsExactly(1L, 3L);
    }

    @Test
    void aSilentReplicaStaysUntilAnotherNodeReplacesIt() {
        up(2);
        connect("c");
        up(3);

        look();
        assertThat(kept).isEmpty();

        look(3L);
        assertThat(filled).containsExactly(Set.of(1L, 3L));
        assertThat(copies("c")).containsExactly(1L, 3L);
    }

    @Test
    void ofThreeReplicasASilentOneGoesBeforeAnotherNodeIsFilled() {
        policy = new ReplicaPolicy(3, 2);
        up(2);
        connect("c");
        up(3);
        look(2L, 3L);
        up(4);

        look(3L, 4L);

        assertThat(filled).containsExactly(Set.of(1L, 2L, 3L), Set.of(1L, 3L), Set.of(1L, 3L, 4L));
    }

    @Test
    void aCommandTellsANodeToDropAReplicaThatWasAbandonedHalfway() {
        policy = new ReplicaPolicy(3, 2);
        up(2);
        connect("c");
        up(3);
        fillsAtOnce = false;
        look(2L, 3L);
        assertThat(filled).containsExactly(Set.of(1L, 2L, 3L));

        fillsAtOnce = true;
        for (int i = 0; i < 5; i++) {
            look(2L);
        }

        assertThat(kept).singleElement().extracting(Command.Keep::copies).isEqualTo(List.of(node(1), node(2)));
        assertThat(keeper.hasMore()).isFalse();
    }

    @Test
    void aLowerReplicaCountDropsAFollower() {
        policy = new ReplicaPolicy(3, 2);
        up(2);
        up(3);
        connect("c");
        look(2L, 3L);

        policy = ReplicaPolicy.DEFAULT;
        look(2L, 3L);

        assertThat(copies("c")).hasSize(2).contains(1L);
    }

    @Test
    void aCommandNamesThousandInboxesAtMost() {
        for (int i = 0; i < MANY; i++) {
            connect("c" + i);
        }
        up(2);
        look(2L);
        assertThat(kept).hasSize(3).allMatch(keep -> keep.inboxes().size() <= 1000);
        assertThat(state.clients()).allMatch(client -> client.inbox().copies().size() == 2);
    }

    @Test
    void noMoreAreFilledAtATimeThanMay() {
        for (int i = 0; i <= PlacementChanges.AT_ONCE; i++) {
            connect("c" + i);
        }
        up(2);
        fillsAtOnce = false;
        look(2L);
        assertThat(filling).hasSize(PlacementChanges.AT_ONCE);
        filling.get(0).accept(false);
        keeper.proceed();
        assertThat(filling).hasSize(PlacementChanges.AT_ONCE + 1);
    }

    @Test
    void whatTheLogMayHaveTakenIsSaidAgainUntilTheStateShowsIt() {
        policy = new ReplicaPolicy(2, 1);
        up(2);
        connect("c");
        InboxPlace before = state.client("c").inbox();
        isLogThere = false;
        keeper.look(node(1), List.of(), state.zones(), policy, ClusterCapacity.AVAILABLE);
        assertThat(kept).as("without the silent one").hasSize(1);
        isLogThere = true;
        look(2L);
        assertThat(copies("c"))
                .as("both are there, but the inbox is not sure of it")
                .isEqualTo(before.copies());
        assertThat(state.client("c").inbox().configuration()).isGreaterThan(before.configuration());
        int said = kept.size();
        look(2L);
        assertThat(kept).hasSize(said);
    }

    @Test
    void aNodeThatGoesWhileItIsFilledIsNoCopy() {
        connect("c");
        up(2);
        up(3);
        fillsAtOnce = false;
        keeper.look(node(1), List.of(node(2)), state.zones(), policy, ClusterCapacity.AVAILABLE);
        keeper.look(node(1), List.of(node(3)), state.zones(), policy, ClusterCapacity.AVAILABLE);
        assertThat(filled).containsExactly(Set.of(1L, 2L), Set.of(1L, 3L));
        filling.get(0).accept(false);
        filling.get(1).accept(true);
        look(3L);
        assertThat(copies("c")).containsExactly(1L, 3L);
    }

    @Test
    void countsThoseThatWaitForALostNode() {
        up(2);
        connect("c");
        apply(new Command.NodeDown(node(1), 0));
        apply(new Command.NodeDown(node(2), 0));
        up(3);
        fillsAtOnce = false;
        keeper.look(node(3), List.of(), state.zones(), policy, ClusterCapacity.AVAILABLE);
        assertThat(keeper.waiting()).isEqualTo(1);
        assertThat(keeper.single()).isZero();
        apply(new Command.GiveUp(List.of(1L, 2L), 0));
        keeper.look(node(3), List.of(), state.zones(), policy, ClusterCapacity.AVAILABLE);
        assertThat(keeper.waiting()).isZero();
    }

    @Test
    void aRecoveringInboxIsNotPolled() {
        connect("c");
        up(2);
        isRecovering = true;
        look(2L);
        assertThat(filled).isEmpty();
        assertThat(keeper.hasMore()).isFalse();
        assertThat(keeper.single()).isEqualTo(1);

        isRecovering = false;
        keeper.recheck("c");
        look(2L);

        assertThat(copies("c")).containsExactly(1L, 2L);
    }

    @Test
    void anInboxWithAWaitingCommitIsFilledWithoutWaitingForTheIdleOnes() {
        int inboxes = PlacementChanges.AT_ONCE + 10;
        for (int i = 0; i < inboxes; i++) {
            connect("c" + i);
        }
        up(2);
        fillsAtOnce = false;
        look(2L);
        assertThat(filled).hasSize(PlacementChanges.AT_ONCE);

        for (int i = 0; i < inboxes; i++) {
            keeper.prioritize("c" + i);
        }
        look(2L);

        assertThat(filled).hasSize(inboxes);
    }
}
