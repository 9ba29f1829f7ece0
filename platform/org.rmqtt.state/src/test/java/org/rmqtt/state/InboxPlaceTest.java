package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply.Reason;

/** Which nodes keep the inbox of a persistent session. */
class InboxPlaceTest {
    private static final StateObserver NOBODY = new StateObserver() {};
    private static final int NODES = 4;

    private final BrokerState state = new BrokerState(new StateObserver() {}, BrokerState.KEEPS_INBOXES);
    private long index;

    @BeforeEach
    void startNodes() {
        for (int id = 1; id <= NODES; id++) {
            up(id, id, 0);
        }
        apply(new Command.SetLevel(BrokerState.KEEPS_INBOXES));
        for (int id = 1; id <= NODES; id++) {
            up(id, id, 100 + id);
        }
    }

    private CommandReply apply(Command command) {
        return state.apply(++index, command);
    }

    private NodeRef up(long node, long instance, long store) {
        return ((CommandReply.Up) apply(new Command.NodeUp(node, instance, 1, BrokerState.KEEPS_INBOXES, 0, store)))
                .node();
    }

    private NodeRef node(long id) {
        return state.nodes().stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow();
    }

    private InboxPlace claim(long node, boolean cleanStart, Long... silent) {
        apply(new Command.Claim(
                node(node),
                "c",
                index,
                cleanStart,
                100,
                null,
                10,
                0,
                List.of(silent),
                Claimant.NONE,
                0,
                LastConnect.NONE,
                0));
        return place();
    }

    private InboxPlace place() {
        return state.client("c").inbox();
    }

    private CommandReply keep(NodeRef by, long configuration, NodeRef... copies) {
        return apply(new Command.Keep(by, List.of(copies), List.of(new Command.Inbox("c", configuration))));
    }

    private long second(InboxPlace place, long first) {
        return place.copies().stream().filter(copy -> copy != first).findFirst().orElseThrow();
    }

    private long third(InboxPlace place) {
        return state.nodes().stream()
                .map(NodeRef::id)
                .filter(id -> !place.copies().contains(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNewSessionHasTwoCopiesAtOnce() {
        InboxPlace place = claim(1, true);
        assertThat(place.copies()).hasSize(2).doesNotHaveDuplicates().contains(1L);
        assertThat(List.of(place.id(), place.term(), place.configuration())).containsOnly(index);
    }

    @Test
    void theEndOfATermIsToldBeforeAnybodyCanSeeTheNextOne() {
        InboxPlace first = claim(1, true);
        List<Long> seen = new ArrayList<>();
        state.observe(new StateObservers(List.of(new StateObserver() {
            @Override
            public void termEnds() {
                seen.add(place().term());
            }
        })));
        claim(1, false);
        InboxPlace second = claim(2, false);
        apply(new Command.NodeDown(node(2), 1));
        assertThat(seen).containsExactly(first.term(), second.term());
    }

    @Test
    void aClaimIsThePromotionToo() {
        InboxPlace before = claim(1, true);
        long third = third(before);
        InboxPlace after = claim(third, false);
        assertThat(state.client("c").owner()).isEqualTo(node(third));
        assertThat(after).isEqualTo(new InboxPlace(before.id(), index, index, before.copies()));
        assertThat(claim(third, false)).as("the same node again begins no term").isEqualTo(after);
        assertThat(claim(third, true).id()).as("a clean start is another inbox").isEqualTo(index);
    }

    @Test
    void aCopyThatClaimsLeavesTheSilentOneOut() {
        InboxPlace before = claim(1, true);
        long third = third(before);
        assertThat(claim(third, false, 1L).copies())
                .as("who has nothing leaves nobody out")
                .isEqualTo(before.copies());
        long second = second(before, 1);
        assertThat(claim(second, false, 1L).copies()).containsExactly(second);
    }

    @Test
    void aCopyInheritsAndNothingIsForgottenWhenBothAreGone() {
        InboxPlace before = claim(1, true);
        long second = second(before, 1);
        NodeRef first = node(1);
        apply(new Command.NodeDown(first, 0));
        assertThat(state.client("c").owner()).isEqualTo(node(second));
        assertThat(place().copies()).isEqualTo(before.copies());
        apply(new Command.NodeDown(node(second), 0));
        assertThat(place().copies()).as("either may come back").isEqualTo(before.copies());
        assertThat(state.nodes()).contains(state.client("c").owner());
        assertThat(apply(new Command.GiveUp(List.of(1L), 0))).isEqualTo(new CommandReply.Changed(0));
        assertThat(apply(new Command.GiveUp(List.of(1L, third(before)), 0)))
                .as("a node that is up")
                .isEqualTo(new CommandReply.Refused(Reason.NOT_APPLICABLE));
        assertThat(apply(new Command.GiveUp(List.of(1L, second), 0))).isEqualTo(new CommandReply.Changed(1));
        assertThat(state.client("c")).isNull();
    }

    @Test
    void aNodeWithAnotherDiskIsNoCopyAnyMore() {
        InboxPlace before = claim(1, true);
        up(1, 11, 101);
        assertThat(place().copies()).as("the same disk").isEqualTo(before.copies());
        up(1, 12, 999);
        assertThat(place().copies()).containsExactly(second(before, 1));
    }

    @Test
    void onlyThePrimaryNamesCopiesAndOnlyAsItKnowsThem() {
        InboxPlace before = claim(1, true);
        NodeRef third = node(third(before));
        assertThat(keep(third, before.configuration(), third)).isEqualTo(new CommandReply.Changed(0));
        assertThat(keep(node(1), before.configuration() - 1, node(1), third)).isEqualTo(new CommandReply.Changed(0));
        up(third.id(), 77, 100 + third.id());
        assertThat(keep(node(1), before.configuration(), node(1), third))
                .as("it may have thrown away what it had")
                .isEqualTo(new CommandReply.Refused(Reason.NOT_APPLICABLE));
        assertThat(keep(node(1), before.configuration(), node(1), node(third.id())))
                .isEqualTo(new CommandReply.Changed(1));
        assertThat(place().copies()).containsExactly(1L, third.id());
    }

    @Test
    void aCopyIsPromotedWhileTheClientIsAway() {
        InboxPlace before = claim(1, true);
        long second = second(before, 1);
        Command promote =
                new Command.Promote(node(second), second, List.of(new Command.Inbox("c", before.configuration())));
        assertThat(apply(promote)).as("the client is connected").isEqualTo(new CommandReply.Changed(0));
        apply(new Command.Disconnected(node(1), "c", state.client("c").epoch(), 100, false, 0));
        assertThat(apply(promote)).isEqualTo(new CommandReply.Changed(1));
        assertThat(state.client("c").owner()).isEqualTo(node(second));
        assertThat(place().term()).isEqualTo(index);
    }

    @Test
    void anImageHasPlacesAndStores() throws IOException {
        claim(1, true);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(bytes);
        }
        BrokerState read =
                BrokerState.read(new ByteArrayInputStream(bytes.toByteArray()), NOBODY, BrokerState.KEEPS_INBOXES);
        assertThat(read.client("c").inbox()).isEqualTo(place());
        assertThat(read.copies()).isEqualTo(state.copies()).isEqualTo(Map.of(Set.copyOf(place().copies()), 1));
        assertThat(read.store(2)).isEqualTo(102);
    }

    @Test
    void belowTheLevelTheCommandsAreNotUnderstood() {
        BrokerState now = new BrokerState(new StateObserver() {}, BrokerState.KEEPS_INBOXES);
        BrokerState before = new BrokerState(NOBODY, 1);
        Command up = new Command.NodeUp(1, 1, 1, BrokerState.KEEPS_INBOXES, 0, 5);
        NodeRef node = ((CommandReply.Up) now.apply(1, up)).node();
        before.apply(1, up);
        now.apply(2, new Command.Keep(node, List.of(node), List.of()));
        before.skip(2);
        now.apply(3, new Command.Claim(node, "c", 1, true, 100, null, 10, 0));
        before.apply(3, new Command.Claim(node, "c", 1, true, 100, null, 10, 0));
        assertThat(now.digest()).isEqualTo(before.digest());
        assertThat(now.client("c").inbox()).isNull();
        assertThat(now.store(1))
                .as("a release before could not read a snapshot with it")
                .isZero();
        now.apply(4, new Command.SetLevel(BrokerState.KEEPS_INBOXES));
        assertThat(now.client("c").inbox().copies()).as("it is where it was").containsExactly(1L);
    }
}
