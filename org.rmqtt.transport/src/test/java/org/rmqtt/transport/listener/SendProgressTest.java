package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.packet;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.transport.fixture.Served;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.TestLoops;

class SendProgressTest {
    private static final int CONNACK_BYTES = 4;

    @ParameterizedTest
    @MethodSource("org.rmqtt.transport.fixture.TestLoops#mechanisms")
    void outputIsPendingUntilTheClientTakesIt(String mechanism) throws Exception {
        // the smaller one fits into the kernel's send buffer, which NIO cannot inspect
        byte[] payload = new byte[mechanism.equals("epoll") ? 512 << 10 : 8 << 20];
        int length = packet(0x30, "t", payload).length;
        try (Listening server = new Listening(new TestLoops(mechanism, 1));
                TestClient client = new TestClient(server.listener.boundAddress())) {
            client.connect(MqttVersion.V3_1_1);
            Served served = server.gate.take();
            server.gate.intercept((from, packet) -> {
                from.echo(new Publish("t", payload, QoS.AT_MOST_ONCE, false, false, 0, MessageProperties.NONE));
                return true;
            });
            client.send(packet(0xC0));
            client.receive(1);

            SendProgress early = served.onLoop(() -> served.connection().sendProgress());
            assertThat(early.deliveredBytes()).isLessThan(length);
            assertThat(early.deliveredBytes() + early.pendingBytes()).isGreaterThanOrEqualTo(length);

            client.receive(length - 1);
            // this packet carries TCP's last acknowledgement
            CompletableFuture<SendProgress> late = new CompletableFuture<>();
            server.gate.intercept(
                    (from, packet) -> late.complete(from.connection().sendProgress()));
            client.send(packet(0xC0));
            assertThat(late.get(1, TimeUnit.MINUTES)).isEqualTo(new SendProgress(CONNACK_BYTES + length, 0));
        }
    }
}
