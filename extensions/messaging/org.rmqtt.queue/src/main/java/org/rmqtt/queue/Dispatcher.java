package org.rmqtt.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.lease.WorkQueue;

/** Decides which consumer gets which message of a queue, and what follows from a failed delivery. Confined to the queue's loop. */
final class Dispatcher {
    /** The lease window changes in steps of this size. */
    private static final int WINDOW_STEP = 16;

    private final QueueDefinition definition;
    private final Ticks ticks;
    private final QueueCounters counters;
    private final BiConsumer<Job, String> deadLetters;
    private final Jobs jobs;

    /** The consumers with room, in turn. Some may have lost it since. */
    private final Deque<Worker> available = new ArrayDeque<>();

    private int workers;
    private int unresponsive;
    private long windows;
    private int inFlight;

    /** One delivery, until its consumer's node reports its end. */
    static final class Assignment {
        final Job job;
        final Worker worker;
        private final boolean isSuspect;
        private boolean hasTimedOut;

        private Assignment(Job job, Worker worker) {
            this.job = job;
            this.worker = worker;
            this.isSuspect = job.isSuspect();
        }
    }

    /** The store of dead letters gets a job and the reason, and calls {@link #complete} when it has it. */
    Dispatcher(QueueDefinition definition, Ticks ticks, QueueCounters counters, BiConsumer<Job, String> deadLetters) {
        this.definition = definition;
        this.ticks = ticks;
        this.counters = counters;
        this.deadLetters = deadLetters;
        this.jobs = new Jobs(definition);
    }

    void add(WorkQueue.Lease lease) {
        jobs.add(new Job(lease, Envelope.unwrap(lease.message())));
    }

    void join(Worker worker) {
        workers++;
        windows += worker.window;
        offer(worker);
    }

    void leave(Worker worker) {
        setUnresponsive(worker, false);
        worker.hasLeft = true;
        workers--;
        windows -= worker.window;
        available.remove(worker);
    }

    private void offer(Worker worker) {
        if (!worker.isListed && worker.hasRoom()) {
            worker.isListed = true;
            available.add(worker);
        }
    }

    private void setUnresponsive(Worker worker, boolean isUnresponsive) {
        if (!worker.hasLeft && worker.isUnresponsive != isUnresponsive) {
            worker.isUnresponsive = isUnresponsive;
            unresponsive += isUnresponsive ? 1 : -1;
        }
    }

    void tick() {
        jobs.tick(ticks.now());
    }

    /** The consumers on all nodes. */
    int workers() {
        return workers;
    }

    int inFlight() {
        return inFlight;
    }

    /** How many leases are needed: the open ones, and enough to fill every consumer's window once more. */
    int wantedLeases() {
        long wanted = workers == 0 ? 0 : jobs.unavailable() + windows;
        return (int) Math.min(WorkQueue.MAX_LEASES, (wanted + WINDOW_STEP - 1) / WINDOW_STEP * WINDOW_STEP);
    }

    /** Assigns as many jobs as there is room for, those that have returned first. */
    void dispatch(Consumer<Assignment> sender) {
        dispatch(jobs.suspects, sender);
        dispatch(jobs.returned, sender);
        dispatch(jobs.fresh, sender);
    }

    private void dispatch(Deque<Job> line, Consumer<Assignment> sender) {
        while (jobs.hasNext(line)) {
            Worker worker = takeWorker(line.element());
            if (worker == null) {
                return;
            }
            Job job = line.remove();
            job.state = Job.State.IN_FLIGHT;
            job.worker = worker;
            job.deliveries++;
            worker.occupied++;
            worker.active++;
            worker.activeBytes += job.bytes();
            worker.hasSuspect |= job.isSuspect();
            inFlight++;
            counters.add(QueueCounters.Name.DELIVERED, 1);
            counters.add(QueueCounters.Name.REDELIVERED, job.deliveries > 1 ? 1 : 0);
            offer(worker);
            sender.accept(new Assignment(job, worker));
        }
    }

    /** The next consumer in turn that suits a job; if possible, not the one that had it last. */
    private @Nullable Worker takeWorker(Job job) {
        Worker last = null;
        for (Iterator<Worker> each = available.iterator(); each.hasNext(); ) {
            Worker worker = each.next();
            boolean suits = !(job.isSuspect() && worker.hasSuspect)
                    && !(job.deliveries > 0 && worker.isUnresponsive && unresponsive < workers);
            if (!worker.hasRoom()) {
                each.remove();
                worker.isListed = false;
            } else if (suits && worker == job.worker) {
                last = worker;
            } else if (suits) {
                each.remove();
                worker.isListed = false;
                return worker;
            }
        }
        if (last != null) {
            available.remove(last);
            last.isListed = false;
        }
        return last;
    }

    /** The consumer has not acknowledged in time, or has been too busy to be sent the message. */
    void timedOut(Assignment assignment, boolean wasSent) {
        release(assignment);
        assignment.hasTimedOut = true;
        setUnresponsive(assignment.worker, true);
        offer(assignment.worker);
        if (wasSent) {
            fail(assignment.job, "not acknowledged within ack_timeout", ticks.now());
        } else {
            putBack(assignment.job);
        }
    }

    private void release(Assignment assignment) {
        Worker worker = assignment.worker;
        worker.active--;
        worker.activeBytes -= assignment.job.bytes();
        worker.hasSuspect &= !assignment.isSuspect;
        inFlight--;
    }

    void ended(Assignment assignment, Outcome outcome) {
        Job job = assignment.job;
        Worker worker = assignment.worker;
        worker.occupied--;
        if (outcome == Outcome.ACKNOWLEDGED || outcome == Outcome.REJECTED) {
            setUnresponsive(worker, false);
        }
        if (!assignment.hasTimedOut) {
            release(assignment);
            settle(job, outcome, worker.isShared);
        } else if (outcome == Outcome.ACKNOWLEDGED) {
            job.isProcessed = true;
            if (job.state == Job.State.WAITING) {
                acknowledge(job);
            }
        }
        offer(worker);
    }

    private void settle(Job job, Outcome outcome, boolean isShared) {
        switch (outcome) {
            case ACKNOWLEDGED -> acknowledge(job);
            case EXPIRED -> {
                counters.add(QueueCounters.Name.DROPPED, 1);
                complete(job);
            }
            case UNSENT -> putBack(job);
            case DISCONNECTED -> {
                job.disconnects++;
                fail(job, "the consumer disconnected", ticks.now());
            }
            case UNDELIVERABLE ->
                fail(job, "too large for the consumer, or not allowed to it", ticks.after(definition.retryDelay()));
            case REJECTED -> {
                if (isShared) {
                    // no other member may get it [MQTT5-4.8.2-6]
                    giveUp(job, "rejected by a $share consumer");
                } else {
                    fail(job, "rejected by the consumer", ticks.after(definition.retryDelay()));
                }
            }
        }
    }

    private void putBack(Job job) {
        job.deliveries--;
        if (job.isProcessed) {
            acknowledge(job);
        } else {
            jobs.retry(job, ticks.now(), ticks.now());
        }
    }

    private void fail(Job job, String reason, long dueAt) {
        if (job.isProcessed || job.deliveries >= definition.maxDeliveries()) {
            giveUp(job, reason);
        } else {
            jobs.retry(job, dueAt, ticks.now());
        }
    }

    private void giveUp(Job job, String reason) {
        if (job.isProcessed) {
            acknowledge(job);
        } else {
            job.state = Job.State.FAILED;
            deadLetters.accept(job, reason + " (delivery " + job.deliveries + ")");
        }
    }

    private void acknowledge(Job job) {
        counters.add(QueueCounters.Name.ACKNOWLEDGED, 1);
        complete(job);
    }

    /** Removes a job from the queue. */
    void complete(Job job) {
        job.lease.acknowledge();
        jobs.finish(job);
    }
}
