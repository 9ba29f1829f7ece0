package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/** In virtual time. */
class LoopProbeTest {
    private final LoopProbe probe = new LoopProbe();
    private long now = 1;

    private void send(String topic, long publishedMillis) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "up:egress:1:0:0", null, "127.0.0.1:40000");
        Message message = new Message(
                topic, new byte[] {1}, QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, publishedMillis);
        now = Math.max(now, publishedMillis);
        while (probe.delays(message, now)) {
            now += 200;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 50, 900})
    void aMessageThatReturnsWheneverItIsSentIsALoop(int roundTripMillis) {
        for (int round = 0; round < 20; round++) {
            send("prefix/".repeat(round) + "t", now + roundTripMillis);
        }
        assertThat(probe.isConfirmed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10, 100, 999, 2000, 2500})
    void aPublisherThatRepeatsItselfIsNoLoop(int periodMillis) {
        for (int burst : new int[] {1, 20}) {
            long start = now;
            for (int i = 0; i < 20_000; i++) {
                send("t", start + (long) (i / burst) * periodMillis);
            }
        }
        assertThat(probe.isConfirmed()).isFalse();
    }
}
