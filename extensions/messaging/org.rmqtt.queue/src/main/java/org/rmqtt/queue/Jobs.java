package org.rmqtt.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The leased messages that wait for a consumer, for their retry delay, or for an earlier message of their key. The lease window bounds them. */
final class Jobs {
    /** Those that have not been delivered. */
    final Deque<Job> fresh = new ArrayDeque<>();

    final Deque<Job> returned = new ArrayDeque<>();
    final Deque<Job> suspects = new ArrayDeque<>();

    private final QueueDefinition definition;
    private final Deque<Job> delayed = new ArrayDeque<>();

    /** For each key that has an unfinished job, the later ones. */
    private final Map<String, Deque<Job>> keys = new HashMap<>();

    private int unfinished;

    Jobs(QueueDefinition definition) {
        this.definition = definition;
    }

    void add(Job job) {
        unfinished++;
        Deque<Job> behind = definition.isOrdered() ? keys.get(definition.keyOf(job.message)) : null;
        if (behind != null) {
            behind.add(job);
            return;
        }
        if (definition.isOrdered()) {
            keys.put(definition.keyOf(job.message), new ArrayDeque<>(1));
        }
        fresh.add(job);
    }

    /** A job is to be delivered again from a tick on. Those that are not due yet come in the order of their ticks. */
    void retry(Job job, long dueAt, long now) {
        job.state = Job.State.WAITING;
        job.dueAt = dueAt;
        (dueAt > now ? delayed : job.isSuspect() ? suspects : returned).add(job);
    }

    void tick(long now) {
        while (!delayed.isEmpty() && delayed.element().dueAt <= now) {
            Job due = delayed.remove();
            if (due.state == Job.State.WAITING) {
                retry(due, now, now);
            }
        }
        List.of(fresh, returned, suspects).forEach(this::hasNext);
    }

    /** Removes from the head of a line what is done or withdrawn, and returns whether a job is left. */
    boolean hasNext(Deque<Job> line) {
        while (!line.isEmpty()
                && (line.element().state == Job.State.DONE
                        || line.element().lease.isWithdrawn())) {
            finish(line.remove());
        }
        return !line.isEmpty();
    }

    /** The next job of the same key may follow. */
    void finish(Job job) {
        if (job.state == Job.State.DONE) {
            return;
        }
        job.state = Job.State.DONE;
        unfinished--;
        Deque<Job> behind = definition.isOrdered() ? keys.get(definition.keyOf(job.message)) : null;
        if (behind != null && behind.isEmpty()) {
            keys.remove(definition.keyOf(job.message));
        } else if (behind != null) {
            fresh.add(behind.remove());
        }
    }

    /** How many leases are open for jobs that the next free consumer could not get. */
    int unavailable() {
        return unfinished - fresh.size();
    }
}
