package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.SubAck;

/** The batching of CONNECT packets. The node's clock advances only where a test says so. */
class ConnectStormTest {
    private static final int STORM = 500;

    private final SteppedNode node = new SteppedNode();
    private final List<SteppedClient> devices = new ArrayList<>();

    @AfterEach
    void close() {
        node.close();
    }

    private void connect(int count, int pendingHandshakes) {
        for (int i = 0; i < count; i++) {
            SteppedClient device = new SteppedClient(node, 0);
            device.pendingHandshakes = pendingHandshakes;
            device.write(
                    new Connect(MqttVersion.V5, "d" + devices.size(), true, 0, null, null, null, PropertySet.NONE));
            devices.add(device);
            node.settle();
        }
    }

    private long connected() {
        return devices.stream()
                .filter(device -> device.replies.stream().anyMatch(ConnAck.class::isInstance))
                .count();
    }

    private void elapse(int millis) {
        node.elapse(millis);
        node.settle();
    }

    @ParameterizedTest
    @CsvSource({"64,16", "100,25", "500,32", "50000,32"})
    void aBatchRunsWhenItIsFullAndHoldsAtMostItsShareOfHalfTheHandshakes(int pendingHandshakes, int size) {
        connect(size, pendingHandshakes);
        assertThat(connected()).as("the first began no batch").isEqualTo(1);

        connect(1, pendingHandshakes);
        assertThat(connected()).isEqualTo(size + 1);
    }

    @Test
    void theLastConnectsOfAStormWaitAtMost50Milliseconds() {
        connect(5, STORM);
        assertThat(connected()).isEqualTo(1);

        elapse(50);
        assertThat(connected()).isEqualTo(5);
    }

    @Test
    void noConnectWaitsWhileFewHandshakesArePending() {
        for (int i = 1; i <= 100; i++) {
            connect(1, 63);
            assertThat(connected()).isEqualTo(i);
        }
    }

    @Test
    void aLoneClientAmongSilentSocketsDoesNotWait() {
        for (int i = 1; i <= 10; i++) {
            connect(1, STORM);
            assertThat(connected()).isEqualTo(i);
            elapse(10);
        }
    }

    @Test
    void connectedClientsDoNotWaitForABatch() {
        SteppedClient reader = new SteppedClient(node, "reader", 0);
        SteppedClient writer = new SteppedClient(node, "writer", 0);
        connect(5, STORM);

        reader.subscribe(List.of("t"));
        node.settle();
        writer.write("t", "m", false);
        node.settle();

        assertThat(reader.replies).singleElement().isInstanceOf(SubAck.class);
        assertThat(reader.messages).containsExactly("t=m");
        assertThat(connected()).isEqualTo(1);
    }

    @Test
    void aMessageBehindADeferredConnectIsDelivered() {
        SteppedClient reader = new SteppedClient(node, "reader", 0).subscribe(List.of("t"));
        connect(2, STORM);
        devices.get(1).write("t", "m", false);
        node.settle();
        assertThat(reader.messages).isEmpty();

        elapse(50);
        assertThat(reader.messages).containsExactly("t=m");
    }
}
