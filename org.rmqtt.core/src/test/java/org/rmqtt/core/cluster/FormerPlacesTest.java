package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.cluster.peer.MovedClient;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateImage;
import org.rmqtt.state.StateObserver;

/** Which unacknowledged messages follow a session on a node that catches up from a snapshot. */
class FormerPlacesTest {
    private BrokerState state = new BrokerState(new StateObserver() {});
    private long index;

    @BeforeEach
    void startTwoNodes() {
        for (long node = 1; node <= 2; node++) {
            state.apply(++index, new Command.NodeUp(node, node, 1, BrokerState.LEVEL, 0, node));
        }
        state.apply(++index, new Command.SetLevel(BrokerState.LEVEL));
    }

    private long claim(long node, boolean cleanStart) {
        index++;
        state.apply(index, new Command.Claim(new NodeRef(node, node), "c", index, cleanStart, 100, null, 10, 0));
        return index;
    }

    private void installSnapshot() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(snapshot);
        }
        state = BrokerState.read(new ByteArrayInputStream(snapshot.toByteArray()), new StateObserver() {});
    }

    @Test
    void messagesThatHaveFollowedAMoveInsideASnapshotAreNotResentAtTheNextMove() throws IOException {
        long began = claim(1, false);
        FormerPlaces former = new FormerPlaces(state);
        claim(2, false);
        long returned = claim(1, false);
        claim(1, false);
        installSnapshot();
        assertThat(former.movedBy(state)).extracting(MovedClient::since).containsExactly(began);

        claim(2, false);

        assertThat(state.client("c").formerSince()).isEqualTo(returned);
    }

    @Test
    void messagesDoNotFollowToANewSessionOfTheSameClient() throws IOException {
        claim(1, false);
        FormerPlaces former = new FormerPlaces(state);
        claim(2, true);
        installSnapshot();

        assertThat(former.movedBy(state)).isEmpty();
    }
}
