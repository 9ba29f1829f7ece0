package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordsTest {
    @ParameterizedTest
    @CsvSource({"nats://user:pass?word@host:4222, nats://host:4222", "wss://host/mqtt?token=secret, wss://host/mqtt"})
    void aServerIsShownWithoutCredentialsAndQuery(String servers, String shown) {
        assertThat(Words.servers(servers)).isEqualTo(shown);
    }
}
