package org.rmqtt.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.retry.FailurePolicy;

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
    final FailurePolicy.Attempts attempts = new FailurePolicy.Attempts();
    State state = State.WAITING;
    int deliveries;

    /** How many of its deliveries have ended with their connection. */
    int disconnects;

    /** A consumer has acknowledged it after the timeout, while another one had it. */
    boolean isProcessed;

    /** The consumer at which it last failed. */
    @Nullable
    Worker failedAt;

    long firstFailureTick;

    /** Whether it was the first message of a connection that ended without an acknowledgement. */
    boolean hasEndedNewConnection;

    /** Where it waits; null unless it is {@link State#WAITING}. */
    @Nullable
    Map<Jobs.Position, Job> line;

    Jobs.Position position = Jobs.Position.START;

    /** The consumers that cannot receive it, and the ticks until which that is assumed. */
    private Map<Worker, Long> exclusions = Map.of();

    Job(WorkQueue.Lease lease, Message message) {
        this.lease = lease;
        this.message = message;
    }

    int bytes() {
        return message.topic().length() + message.payload().length;
    }

    /** Whether it may be what crashes consumers. It is then delivered alone, so that the next crash has only one possible cause. */
    boolean isSuspect() {
        return disconnects >= 2;
    }

    void exclude(Worker worker, long untilTick) {
        exclusions = exclusions.isEmpty() ? new HashMap<>(2) : exclusions;
        exclusions.keySet().removeIf(each -> each.hasLeft);
        exclusions.put(worker, untilTick);
    }

    boolean excludes(Worker worker, long now) {
        return exclusions.getOrDefault(worker, now) > now;
    }

    boolean excludesAll(Set<Worker> workers) {
        return exclusions.keySet().containsAll(workers);
    }

    void clearExclusions() {
        exclusions = Map.of();
    }
}
