package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.LastConnectProto;

class FormerQueueLimitTest {
    @ParameterizedTest
    @CsvSource({"1000, false, 2147483647", "1000, true, 1000", "999, false, 999"})
    void onlyTheDefaultLimitOfAnEarlierReleaseIsLifted(int stored, boolean isExplicit, int expected)
            throws IOException {
        LastConnect last = LastConnect.of(LastConnectProto.newBuilder()
                .setListener("tcp.external")
                .setMaxQueueExplicit(isExplicit)
                .build());
        BrokerState state = new BrokerState(new StateObserver() {});
        Command up = new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0, 101);
        NodeRef node = ((CommandReply.Up) state.apply(1, up)).node();
        state.apply(
                2,
                new Command.Import(
                        node, "pump", 1, false, 0, 60, null, 0, List.of(), false, stored, 0, Ownership.NONE, last, 0));

        assertThat(state.client("pump").maxQueue()).isEqualTo(expected);

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(snapshot);
        }
        BrokerState read = BrokerState.read(new ByteArrayInputStream(snapshot.toByteArray()), new StateObserver() {});
        assertThat(read.client("pump").maxQueue)
                .as("what the previous release reads")
                .isEqualTo(expected);
    }
}
