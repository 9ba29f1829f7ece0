package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.Ownership;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.LastConnectProto;

class LastConnectsTest {
    @ParameterizedTest
    @CsvSource({"1000, false, 2147483647", "1000, true, 1000", "999, false, 999"})
    void onlyTheDefaultLimitOfAnEarlierReleaseIsLifted(int stored, boolean isExplicit, int expected) {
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

        assertThat(LastConnects.maxQueue(state.client("pump"))).isEqualTo(expected);
    }
}
