package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

class DelayedArrivalTest {
    @Test
    void theConfiguredLifetimeBeginsWhenTheMessageIsDue() {
        Arrival arrival = new Arrival("t", new byte[1], new Origin(Origin.Kind.BRIDGE, 1, "bridge", null, null));
        arrival.header("delay_interval", "600");
        assertThat(arrival.message("t", QoS.AT_LEAST_ONCE, false, 300)
                        .properties()
                        .expirySeconds())
                .isEqualTo(900);
    }
}
