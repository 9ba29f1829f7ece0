package org.rmqtt.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;

class IdleTimerTest {
    /** It checks once a second. */
    private final IdleTimer timer = new IdleTimer(Duration.ofSeconds(10));

    @ParameterizedTest
    @CsvSource({"0, 0.75, 10", "2, 0.75, 10", "60, 0.75, 90", "60, 2, 240"})
    void theLongerTimeoutApplies(int serverKeepAlive, double backoff, int seconds) {
        PropertySet properties = PropertySet.builder()
                .set(Property.SERVER_KEEP_ALIVE, serverKeepAlive)
                .build();
        new KeepAliveObserver(new PacketStreams(), timer, backoff)
                .before(new ConnAck(false, ReasonCode.SUCCESS, properties));

        for (int second = 0; second <= seconds; second++) {
            assertThat(timer.hasExpired(5)).isEqualTo(second == seconds);
        }
    }

    @Test
    void anyQuicPacketRestartsIt() {
        for (int second = 0; second < 100; second++) {
            assertThat(timer.hasExpired(1 + second / 10)).isFalse();
        }
    }
}
