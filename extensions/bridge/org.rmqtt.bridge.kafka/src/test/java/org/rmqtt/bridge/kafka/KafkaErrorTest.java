package org.rmqtt.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaErrorTest {
    @ParameterizedTest
    @CsvSource({
        "MESSAGE_TOO_LARGE, MESSAGE",
        "RECORD_LIST_TOO_LARGE, MESSAGE",
        "INVALID_RECORD, MESSAGE",
        "INVALID_TOPIC_EXCEPTION, TOPIC",
        "TOPIC_AUTHORIZATION_FAILED, TOPIC",
        "POLICY_VIOLATION, TOPIC"
    })
    void permanentErrors(Errors error, KafkaError expected) {
        assertThat(KafkaError.of(error.exception())).isEqualTo(expected);
    }

    @Test
    void theNeighborOfAnInvalidRecordIsNoConnectionError() {
        assertThat(
                        KafkaError.of(
                                new KafkaException(
                                        "Failed to append record because it was part of a batch which had one more more invalid records")))
                .isEqualTo(KafkaError.MESSAGE);
    }

    @Test
    void noOtherErrorOfTheProtocolDiscardsAMessage() {
        assertThat(Stream.of(Errors.values())
                        .map(error -> KafkaError.of(error.exception()))
                        .filter(kind -> kind == KafkaError.MESSAGE || kind == KafkaError.TOPIC))
                .hasSize(6);
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_TOPIC_OR_PARTITION, MISSING",
        "TOPIC_AUTHORIZATION_FAILED, TOPIC",
        "LEADER_NOT_AVAILABLE, NO_METADATA"
    })
    void aTimeoutIsJudgedByItsCause(Errors cause, KafkaError expected) {
        assertThat(KafkaError.of(new TimeoutException("no metadata", cause.exception())))
                .isEqualTo(expected);
    }
}
