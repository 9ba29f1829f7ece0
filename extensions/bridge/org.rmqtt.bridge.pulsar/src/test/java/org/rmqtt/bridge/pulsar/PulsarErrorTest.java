package org.rmqtt.bridge.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.PulsarClientException;
import org.junit.jupiter.api.Test;

class PulsarErrorTest {
    @Test
    void aClosedTopicIsPermanentAndAQuotaIsNot() {
        assertThat(Stream.of(
                                new PulsarClientException.TopicTerminatedException(""),
                                new PulsarClientException.IncompatibleSchemaException(""),
                                new PulsarClientException.NotAllowedException(""),
                                new PulsarClientException.TopicDoesNotExistException(""))
                        .map(ExecutionException::new)
                        .map(PulsarError::ofCreation))
                .containsOnly(PulsarError.TOPIC);
        assertThat(Stream.of(
                                new PulsarClientException.ProducerBlockedQuotaExceededException(""),
                                new PulsarClientException.ProducerBusyException(""),
                                new PulsarClientException.ProducerFencedException(""),
                                new PulsarClientException.TimeoutException(""),
                                new PulsarClientException.AuthenticationException(""))
                        .map(PulsarError::ofCreation))
                .containsOnly(PulsarError.OTHER);
        assertThat(PulsarError.ofSend(new PulsarClientException.NotAllowedException("")))
                .isEqualTo(PulsarError.MESSAGE);
    }
}
