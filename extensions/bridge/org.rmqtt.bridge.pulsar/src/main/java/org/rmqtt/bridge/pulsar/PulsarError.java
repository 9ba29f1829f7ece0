package org.rmqtt.bridge.pulsar;

import org.apache.pulsar.client.api.PulsarClientException;

/** What an error in creating a producer or in sending says about the message. */
enum PulsarError {
    /** Pulsar will never accept this message, or the batch that had it. */
    MESSAGE,
    /** Pulsar accepts nothing for this topic until an operator acts. */
    TOPIC,
    /** A quota, another producer or an outage; the message is sent again. */
    OTHER;

    /** When a producer is created, "not allowed" means that the namespace has reached its limit of topics. */
    static PulsarError ofCreation(Throwable failure) {
        return PulsarLink.cause(failure) instanceof PulsarClientException.NotAllowedException ? TOPIC : ofSend(failure);
    }

    static PulsarError ofSend(Throwable failure) {
        Throwable cause = PulsarLink.cause(failure);
        if (cause instanceof PulsarClientException.InvalidMessageException
                || cause instanceof PulsarClientException.NotAllowedException) {
            return MESSAGE;
        }
        return PulsarLink.isMissing(cause)
                        || cause instanceof PulsarClientException.TopicTerminatedException
                        || cause instanceof PulsarClientException.IncompatibleSchemaException
                ? TOPIC
                : OTHER;
    }

    /** Whether a quota or a full buffer has caused an error. */
    static boolean isLimit(Throwable failure) {
        Throwable cause = PulsarLink.cause(failure);
        return cause instanceof PulsarClientException.ProducerBlockedQuotaExceededException
                || cause instanceof PulsarClientException.ProducerBlockedQuotaExceededError
                || cause instanceof PulsarClientException.ProducerQueueIsFullError
                || cause instanceof PulsarClientException.MemoryBufferIsFullError;
    }
}
