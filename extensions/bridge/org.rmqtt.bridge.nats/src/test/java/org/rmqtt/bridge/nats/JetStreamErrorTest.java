package org.rmqtt.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JetStreamErrorTest {
    @ParameterizedTest
    @CsvSource({
        "10054, message size exceeds maximum allowed, MESSAGE",
        "10077, message to large, MESSAGE",
        "10077, message too large, MESSAGE",
        "10077, maximum bytes exceeded, OTHER",
        "10109, invalid operation on sealed stream, STREAM",
        "10002, resource limits exceeded for account, OTHER",
        "10008, JetStream system temporarily unavailable, OTHER"
    })
    void aFullStreamIsWaitedFor(int code, String description, JetStreamError expected) {
        assertThat(JetStreamError.of(code, description)).isEqualTo(expected);
    }
}
