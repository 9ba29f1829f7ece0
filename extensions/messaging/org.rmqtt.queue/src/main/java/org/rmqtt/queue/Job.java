package org.rmqtt.queue;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;

/** A leased message, until it is processed or is a dead letter. */
final class Job {
    enum State {
        WAITING,
        IN_FLIGHT,
        /** It is being stored as a dead letter. */
        FAILED,
        DONE
    }

    final WorkQueue.Lease lease;
    final Message message;
    State state = State.WAITING;
    int deliveries;

    /** How many of its deliveries have ended with their connection. */
    int disconnects;

    /** A consumer has acknowledged it after the timeout, while another one had it. */
    boolean isProcessed;

    /** The consumer of the last delivery. */
    @Nullable
    Worker worker;

    /** The tick from which it may be delivered again. */
    long dueAt;

    Job(WorkQueue.Lease lease, Message message) {
        this.lease = lease;
        this.message = message;
    }

    int bytes() {
        return message.topic().length() + message.payload().length;
    }

    /** Whether it may be what crashes consumers. No consumer gets two of these at a time, so that it takes no others with it. */
    boolean isSuspect() {
        return disconnects >= 2;
    }
}
