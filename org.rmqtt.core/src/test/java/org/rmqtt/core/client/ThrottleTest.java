package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.QoS;

class ThrottleTest {
    /** The seconds that 100 reads of 100 packets with 100 bytes take, of which 90 are topic and payload. */
    @ParameterizedTest
    @CsvSource({"1000,0,9", "0,10000,99", "1000,50000,19", "10000,1000000,0"})
    void theStricterRateHoldsAfterASecondsWorth(int publishes, int bytes, int seconds) {
        Throttle throttle = new Throttle(
                new ConnectionPolicy.Limits(1, QoS.AT_MOST_ONCE, 0, 0, 0, 0, publishes, bytes),
                -TimeUnit.HOURS.toNanos(1));
        long now = 0;
        for (int packet = 0; packet < 10_000; packet++) {
            if (packet % 100 == 0) {
                throttle.read(10_000, now);
            }
            throttle.published(90, now);
            now += Math.max(0, Math.max(throttle.byteWaitNanos(now), throttle.publishWaitNanos(now)));
        }
        assertThat(now / 1e9).isBetween(seconds - 0.11, seconds + 0.01);
    }
}
