package org.rmqtt.core.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;

class OfferedNumbersTest {
    private static Message message(long number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "c", null, null);
        return new Message("t", new byte[0], QoS.EXACTLY_ONCE, false, MessageProperties.NONE, origin, 0, number);
    }

    @Test
    void beyondTheBoundTheOldestIsForgottenAndCounted() {
        Counters counters = new Counters(1);
        OfferedNumbers numbers = new OfferedNumbers(counters);
        for (int number = 1; number <= OfferedNumbers.MAX + 1; number++) {
            numbers.add(message(number));
        }

        assertThat(numbers.has(message(1))).isFalse();
        assertThat(numbers.has(message(2))).isTrue();
        assertThat(counters.sum(Counter.REPEATS_FORGOTTEN)).isEqualTo(1);
    }
}
