package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.Command.NodeRef;

/** Nodes 1 and 2 announce the zone a, and node 3 the zone b. */
class ZoneRulesTest {
    private static final StateObserver NOBODY = new StateObserver() {};

    private final BrokerState state = new BrokerState(NOBODY);
    private long index;

    private CommandReply apply(Command command) {
        return state.apply(++index, command);
    }

    private void up(long node) {
        apply(new Command.NodeUp(node, node, 1, BrokerState.LEVEL, 0, 100 + node, node < 3 ? "a" : "b"));
    }

    private void start(int level) {
        up(1);
        apply(new Command.SetLevel(level));
        List.of(1L, 2L, 3L).forEach(this::up);
        for (int i = 0; i < 20; i++) {
            apply(new Command.Claim(node(1), "c" + i, i, true, 100, null, 10, 0));
        }
    }

    private NodeRef node(int id) {
        return state.nodes().get(id - 1);
    }

    private BrokerState reread(int highestLevel) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(bytes);
        }
        return BrokerState.read(new ByteArrayInputStream(bytes.toByteArray()), NOBODY, highestLevel);
    }

    /** Promotes the node that has no replica of an offline session. */
    private CommandReply promoteAStranger() {
        ClientRecord client = state.client("c0");
        apply(new Command.Disconnected(node(1), "c0", client.epoch(), 100, false, 0));
        long stranger = client.inbox().copies().contains(2L) ? 3 : 2;
        return apply(new Command.Promote(
                node(1),
                stranger,
                List.of(new Command.Inbox("c0", client.inbox().configuration()))));
    }

    @Test
    void aNewSessionBeginsInTwoZones() throws IOException {
        start(BrokerState.HAS_ZONES);

        assertThat(state.clients()).allMatch(client -> client.inbox().copies().equals(List.of(1L, 3L)));
        assertThat(promoteAStranger()).isEqualTo(new CommandReply.Changed(1));
        apply(new Command.SetZone(node(2), "c"));
        apply(new Command.SetZone(node(3), ""));
        assertThat(reread(BrokerState.LEVEL).zones().labels()).isEqualTo(Map.of(1L, "a", 2L, "c"));
    }

    @Test
    void untilTheUpdateIsFinalizedTheRulesAreThoseOfThePreviousRelease() throws IOException {
        start(BrokerState.HAS_ZONES - 1);
        long digest = state.digest();
        apply(new Command.SetZone(node(2), "c"));

        assertThat(state.digest()).as("an unknown command does not count").isEqualTo(digest);
        assertThat(state.zones()).isEqualTo(Zones.NONE);
        assertThat(state.clients()).anyMatch(client -> client.inbox().copies().equals(List.of(1L, 2L)));
        assertThat(promoteAStranger()).isEqualTo(new CommandReply.Changed(0));
        assertThat(reread(BrokerState.HAS_ZONES - 1).clients()).hasSize(20);
    }
}
