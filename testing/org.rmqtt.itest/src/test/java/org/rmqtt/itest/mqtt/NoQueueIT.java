package org.rmqtt.itest.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** What only waits until it is stored does not count against {@code max_mqueue_len}. */
class NoQueueIT {
    @Test
    void aConnectedPersistentClientGetsWhatItsWindowTakes() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .key("listener.tcp.external.max_mqueue_len", "0")
                        .borrow();
                Peer reader = Peer.of(5, "reader").resume().connect(broker.port())) {
            reader.subscribe("t", 2);
            try (Peer writer = Peer.of(5, "writer").will("t", "will", 1, false).connect(broker.port())) {
                for (int i = 1; i <= 5; i++) {
                    writer.sendPublish(4, "t", i, Props.none(), "m" + i);
                }
                for (int i = 1; i <= 5; i++) {
                    assertThat(reader.take().text()).isEqualTo("m" + i);
                }
            }
            assertThat(reader.take().text()).isEqualTo("will");
        }
    }
}
