package org.rmqtt.bridge.kafka;

import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** What an error in sending a record says about that record. */
enum KafkaError {
    /** Kafka will never accept this record, or another one of its batch, or so many of them in one batch. */
    MESSAGE,
    /** Kafka accepts nothing for this topic until an operator acts. */
    TOPIC,
    /** The topic or the partition does not exist, perhaps not yet. */
    MISSING,
    /** The producer has no metadata for the topic yet. */
    NO_METADATA,
    /** The producer's buffer is full. */
    BUFFER_FULL,
    /** An error of the connection or the cluster; the record is sent again. */
    OTHER;

    static KafkaError of(Throwable failure) {
        if (failure instanceof RecordTooLargeException
                || failure instanceof RecordBatchTooLargeException
                || failure instanceof InvalidRecordException
                || isBesideInvalidRecord(failure)) {
            return MESSAGE;
        }
        if (failure instanceof InvalidTopicException
                || failure instanceof TopicAuthorizationException
                || failure instanceof PolicyViolationException) {
            return TOPIC;
        }
        if (failure instanceof BufferExhaustedException) {
            return BUFFER_FULL;
        }
        if (!(failure instanceof org.apache.kafka.common.errors.TimeoutException)) {
            return OTHER;
        }
        // a producer that does not block reports the topic's last metadata error as the cause of a timeout
        if (failure.getCause() instanceof UnknownTopicOrPartitionException
                || String.valueOf(failure.getMessage()).startsWith("Partition ")) {
            return MISSING;
        }
        return of(failure.getCause()) == TOPIC ? TOPIC : NO_METADATA;
    }

    /** The producer has no exception class for this. */
    private static boolean isBesideInvalidRecord(Throwable failure) {
        return failure instanceof KafkaException
                && String.valueOf(failure.getMessage()).contains("because it was part of a batch");
    }
}
