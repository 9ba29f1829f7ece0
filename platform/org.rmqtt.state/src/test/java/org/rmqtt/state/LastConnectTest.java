package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.LastConnectProto;

/** What operators see of a session, through the log and a snapshot. */
class LastConnectTest {
    private static final StateObserver NOBODY = new StateObservers(List.of());
    private static final NodeRef NODE = new NodeRef(1, 1);
    private static final Claimant USER = new Claimant(1, Claimant.Takeover.SHARE);

    private final BrokerState state = new BrokerState(NOBODY);

    @BeforeEach
    void start() throws IOException {
        apply(new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0));
    }

    private void apply(Command command) throws IOException {
        byte[] entry = CommandCodec.encode(new CommandCodec.Entry(command, 1, 1));
        state.apply(state.appliedIndex() + 1, CommandCodec.decode(entry).command());
    }

    private void claim(Claimant claimant, LastConnect last) throws IOException {
        apply(new Command.Claim(
                NODE, "c", state.appliedIndex(), false, 60, null, 10, 0, List.of(), claimant, 0, last, 0));
    }

    private static LastConnect of(String user) {
        return LastConnect.of(LastConnectProto.newBuilder().setUsername(user).build());
    }

    private ClientRecord fromSnapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(bytes);
        }
        return BrokerState.read(new ByteArrayInputStream(bytes.toByteArray()), NOBODY)
                .client("c");
    }

    @Test
    void eachConnectReplacesItButATransferDoesNot() throws IOException {
        claim(USER, of("ada"));
        claim(Claimant.NONE, LastConnect.NONE);
        assertThat(fromSnapshot().lastConnect()).isEqualTo(of("ada"));

        claim(USER, of("bob"));
        LastConnectProto resumed = fromSnapshot().lastConnect().proto();
        assertThat(resumed.getUsername()).isEqualTo("bob");
        assertThat(resumed.getSessionPresent()).isTrue();
    }

    @Test
    void aConnectOnAnEarlierReleaseLeavesTheUserUnknown() throws IOException {
        claim(USER, of("ada"));
        claim(USER, LastConnect.NONE);

        assertThat(fromSnapshot().lastConnect().isKnown()).isFalse();
    }

    @Test
    void notesAreNotCountedAsSubscriptions() throws IOException {
        claim(USER, of("ada"));
        long epoch = state.client("c").epoch();
        apply(new Command.Subscribe(NODE, "c", epoch, 1, List.of(filter("a"), filter(Subscription.FULL)), false));
        assertThat(fromSnapshot().subscriptionCount()).isOne();

        apply(new Command.Unsubscribe(NODE, "c", epoch, 2, List.of(Subscription.FULL)));
        assertThat(state.client("c").subscriptionCount()).isOne();
    }

    private static Command.Filter filter(String text) {
        return new Command.Filter(TopicFilter.parse(text).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE));
    }
}
