package org.rmqtt.queue;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.retry.FailurePolicy;
import org.rmqtt.queue.Job.Failure;

/**
 * Assigns the messages of a queue to consumers in turn, and reports to the {@link FailurePolicy} those failures that a message may have caused.
 * Confined to the queue's loop.
 */
final class Dispatcher {
    /** The lease window changes in steps of this size. */
    private static final int WINDOW_STEP = 16;

    private static final int MAX_LOOKAHEAD = 4096;
    private static final long MAX_BACKOFF_TICKS = 30 * Ticks.PER_SECOND;
    private static final int MAX_TIMEOUT_DOUBLINGS = 4;

    /** A DISCONNECT is the only way in which many MQTT 3 workers can reject a message, so further ones at the same message are failures. */
    private static final int FREE_RETURNS = 2;

    /** A consumer that could not receive a message is tried again after this time, since rules change. */
    private static final long EXCLUSION_TICKS = 30 * Ticks.PER_SECOND;

    private final QueueDefinition definition;
    private final Ticks ticks;
    private final QueueCounters counters;
    private final BiConsumer<Job, String> deadLetters;
    private final Jobs jobs;
    private final FailurePolicy policy;
    private final JobSelector selector;
    private final BlockedTimer blockedTimer;
    private final Set<Worker> workers = new LinkedHashSet<>();

    /** The consumers with room, in turn. Some may have lost it since. */
    private final Set<Worker> available = new LinkedHashSet<>();

    private long windows;
    private int inFlight;
    private boolean areRetriesFailing;

    /** Further leases while only probes are sent, so that these reach past a series of bad messages. */
    private int lookahead;

    /** How far a delivery had got when it timed out. */
    enum Progress {
        UNSENT,
        /** It waited behind another message, or in the network. */
        SENT,
        TRIED
    }

    /** One delivery, until its consumer's node reports its end. */
    static final class Assignment {
        final Job job;
        final Worker worker;

        /** How often {@code ack_timeout} is doubled for it. */
        final int doublings;

        private final boolean isRetry;
        private boolean hasTimedOut;

        private Assignment(Job job, Worker worker) {
            this.job = job;
            this.worker = worker;
            this.doublings = Math.min(MAX_TIMEOUT_DOUBLINGS, job.timeouts);
            this.isRetry = job.isRetry();
        }
    }

    /** The store of dead letters gets a job and the reason, and calls {@link #complete} when it has it. */
    Dispatcher(
            QueueDefinition definition,
            Ticks ticks,
            RandomGenerator random,
            QueueCounters counters,
            BiConsumer<Job, String> deadLetters) {
        this.definition = definition;
        this.ticks = ticks;
        this.counters = counters;
        this.deadLetters = deadLetters;
        this.jobs = new Jobs(definition, ticks);
        long retryDelay = Ticks.of(definition.retryDelay());
        long blockedTimeout = Math.max(Ticks.PER_SECOND, Ticks.of(definition.blockedTimeout()));
        long maxBackoff = Math.max(retryDelay, Math.min(MAX_BACKOFF_TICKS, blockedTimeout));
        this.policy = new FailurePolicy(retryDelay, maxBackoff, random);
        this.selector = new JobSelector(jobs, workers, policy, ticks, definition);
        this.blockedTimer = new BlockedTimer(definition, ticks);
    }

    void add(WorkQueue.Lease lease) {
        jobs.add(new Job(lease, Envelope.unwrap(lease.message())));
    }

    void join(Worker worker) {
        workers.add(worker);
        windows += worker.window;
        offer(worker);
    }

    void leave(Worker worker) {
        worker.hasLeft = true;
        workers.remove(worker);
        windows -= worker.window;
        available.remove(worker);
        policy.unavailable(worker.health);
    }

    private boolean hasRoom(Worker worker) {
        return worker.hasRoom(ticks.now(), jobs.bytes() / Math.max(1, workers.size()));
    }

    private void offer(Worker worker) {
        if (hasRoom(worker)) {
            available.add(worker);
        }
    }

    /** Ends pauses, and removes the jobs that are withdrawn or have expired by a time. */
    void tick(long nowMillis) {
        workers.forEach(this::offer);
        if (ticks.now() % Ticks.PER_SECOND == 0) {
            jobs.waiting(job -> job.lease.isWithdrawn() || job.message.isExpired(nowMillis))
                    .forEach(this::drop);
        }
        if (ticks.now() % EXCLUSION_TICKS == 0) {
            workers.forEach(worker -> worker.cursor = Jobs.Position.START);
        }
    }

    /** The consumers on all nodes. */
    int workers() {
        return workers.size();
    }

    int inFlight() {
        return inFlight;
    }

    /** How many leases are needed: the open ones, and enough to fill every consumer's window once more. */
    int wantedLeases() {
        long wanted = workers.isEmpty() ? 0 : jobs.unavailable() + windows + lookahead;
        return (int) Math.min(WorkQueue.MAX_LEASES, (wanted + WINDOW_STEP - 1) / WINDOW_STEP * WINDOW_STEP);
    }

    /** Assigns as many jobs as there is room for. */
    void dispatch(Consumer<Assignment> sender) {
        List<Worker> skipped = new ArrayList<>();
        while (!available.isEmpty() && jobs.hasDue()) {
            Worker worker = available.iterator().next();
            available.remove(worker);
            Job job = hasRoom(worker) ? selector.next(worker, areRetriesFailing) : null;
            if (job == null) {
                skipped.add(worker);
                continue;
            }
            if (job.lease.isWithdrawn()) {
                jobs.finish(job);
            } else {
                sender.accept(assign(job, worker));
            }
            offer(worker);
        }
        skipped.forEach(this::offer);
    }

    private Assignment assign(Job job, Worker worker) {
        jobs.take(job);
        job.state = Job.State.IN_FLIGHT;
        job.deliveries++;
        worker.hadFresh = !job.isRetry() && worker.isProbed();
        worker.occupied++;
        worker.active++;
        worker.activeBytes += job.bytes();
        worker.activeRetries += job.isRetry() ? 1 : 0;
        inFlight++;
        if (worker.health.isDown()) {
            lookahead = Math.min(MAX_LOOKAHEAD, Math.max(WINDOW_STEP, 4 * lookahead));
        }
        policy.started(job.attempts, worker.health, ticks.now());
        counters.add(QueueCounters.Name.DELIVERED, 1);
        counters.add(QueueCounters.Name.REDELIVERED, job.deliveries > 1 ? 1 : 0);
        return new Assignment(job, worker);
    }

    /** Returns false if an operator has skipped the job meanwhile. */
    private boolean release(Assignment assignment) {
        Worker worker = assignment.worker;
        worker.active--;
        worker.activeBytes -= assignment.job.bytes();
        worker.activeRetries -= assignment.isRetry ? 1 : 0;
        inFlight--;
        return assignment.job.state == Job.State.IN_FLIGHT;
    }

    /** The consumer has not acknowledged in time, or has been too busy to be sent the message. */
    void timedOut(Assignment assignment, Progress progress) {
        Worker worker = assignment.worker;
        assignment.hasTimedOut = true;
        if (release(assignment)) {
            settleTimeout(assignment.job, worker, progress);
        }
        worker.isUnresponsive = true;
        policy.unavailable(worker.health);
        offer(worker);
    }

    private void settleTimeout(Job job, Worker worker, Progress progress) {
        if (progress == Progress.UNSENT || job.isProcessed) {
            job.deliveries--;
            putBack(job);
        } else if (job.timeouts++ == 0 && progress == Progress.SENT) {
            putBack(job);
        } else {
            failed(job, worker, Failure.TIMEOUT);
        }
    }

    /** The link to the consumer's node is lost, which says nothing about the message. */
    void lost(Assignment assignment) {
        if (!assignment.hasTimedOut && release(assignment)) {
            putBack(assignment.job);
        }
    }

    /** The consumer has sent DISCONNECT without answering. */
    void returned(Assignment assignment) {
        Worker worker = assignment.worker;
        worker.hasEndedOldest = worker.hasEndedOldest || ++assignment.job.returns <= FREE_RETURNS;
        ended(assignment, Outcome.DISCONNECTED);
    }

    /** A {@code $share} consumer was disconnected because the delivery had timed out. */
    void expelled(Assignment assignment) {
        assignment.job.timeouts++;
        ended(assignment, Outcome.DISCONNECTED);
    }

    /** When a connection ends, its oldest delivery must be reported first. */
    void ended(Assignment assignment, Outcome outcome) {
        Job job = assignment.job;
        Worker worker = assignment.worker;
        worker.occupied--;
        if (outcome == Outcome.ACKNOWLEDGED) {
            succeeded(job, worker);
        } else if (outcome == Outcome.REJECTED) {
            worker.answered();
        }
        if (!assignment.hasTimedOut && release(assignment)) {
            settle(job, worker, job.isProcessed ? Outcome.ACKNOWLEDGED : outcome);
        } else if (job.isProcessed && job.state == Job.State.WAITING) {
            acknowledge(job);
        }
        worker.hasEndedOldest |= outcome == Outcome.DISCONNECTED;
        offer(worker);
    }

    private void succeeded(Job job, Worker worker) {
        job.isProcessed = true;
        worker.answered();
        lookahead = 0;
        areRetriesFailing = false;
        blockedTimer.reset();
        policy.succeeded(job.attempts, worker.health, ticks.now());
        if (worker.hasLeft) {
            policy.unavailable(worker.health);
        }
    }

    private void settle(Job job, Worker worker, Outcome outcome) {
        switch (outcome) {
            case ACKNOWLEDGED -> acknowledge(job);
            case EXPIRED -> drop(job);
            case UNSENT -> {
                job.deliveries--;
                putBack(job);
            }
            case DISCONNECTED -> disconnected(job, worker);
            case UNDELIVERABLE, FORBIDDEN -> undeliverable(job, worker, outcome == Outcome.UNDELIVERABLE);
            case REJECTED -> rejected(job, worker);
        }
    }

    private void rejected(Job job, Worker worker) {
        if (worker.isShared) {
            // no other member may get it [MQTT5-4.8.2-6], but a consumer that rejects everything is slowed down
            policy.failed(job.attempts, worker.health, Integer.MAX_VALUE, ticks.now());
            giveUp(job, "rejected by a $share consumer");
        } else {
            failed(job, worker, Failure.REJECTION);
        }
    }

    private void disconnected(Job job, Worker worker) {
        job.needsIdleConsumer = job.lastFailure == Failure.DISCONNECT;
        if (worker.hasEndedOldest) {
            putBack(job);
        } else {
            failed(job, worker, Failure.DISCONNECT);
        }
    }

    private void undeliverable(Job job, Worker worker, boolean isTooLarge) {
        worker.couldNotReceive(ticks.now());
        job.exclude(worker, ticks.now() + EXCLUSION_TICKS);
        if (!isTooLarge || !job.excludesAll(workers)) {
            job.deliveries--;
            jobs.restricted.add(job, ticks.now());
        } else {
            job.clearExclusions();
            failed(job, worker, Failure.TOO_LARGE);
        }
    }

    private void putBack(Job job) {
        if (job.isProcessed) {
            acknowledge(job);
        } else {
            jobs.retry(job, ticks.now());
        }
    }

    private void failed(Job job, Worker worker, Failure failure) {
        areRetriesFailing |= job.attempts.failures() > 0;
        job.lastFailure = failure;
        job.needsIdleConsumer &= failure == Failure.DISCONNECT;
        if (policy.failed(job.attempts, worker.health, definition.maxDeliveries(), ticks.now())
                == FailurePolicy.Verdict.DEAD_LETTER) {
            giveUp(job, failure.reason);
            return;
        }
        // a timeout is part of the backoff
        long waited = failure == Failure.TIMEOUT ? Ticks.of(definition.ackTimeout()) : 0;
        jobs.retry(job, Math.max(ticks.now(), job.attempts.retryAt() - waited));
        if (blockedTimer.failed()) {
            jobs.mostFailed(each -> each.state == Job.State.WAITING)
                    .ifPresent(blocking -> unblock(blocking, "blocked the queue for blocked_timeout"));
        }
    }

    /** Makes the message with the most failures a dead letter; returns false if none has failed. */
    boolean skip() {
        Optional<Job> blocking = jobs.mostFailed(job -> true);
        blocking.ifPresent(job -> unblock(job, "skipped by an operator"));
        return blocking.isPresent();
    }

    private void unblock(Job job, String why) {
        // the next probe is the message that it has blocked
        workers.forEach(worker -> worker.hadFresh = false);
        jobs.take(job);
        giveUp(job, requireNonNull(job.lastFailure).reason + ", and " + why);
    }

    private void giveUp(Job job, String reason) {
        blockedTimer.reset();
        job.state = Job.State.FAILED;
        deadLetters.accept(job, reason + " (delivery " + job.deliveries + ")");
    }

    private void acknowledge(Job job) {
        counters.add(QueueCounters.Name.ACKNOWLEDGED, 1);
        complete(job);
    }

    private void drop(Job job) {
        if (jobs.isLast(job)) {
            blockedTimer.reset();
        }
        counters.add(QueueCounters.Name.DROPPED, job.lease.isWithdrawn() ? 0 : 1);
        job.lease.recordDrop(DropReason.EXPIRED);
        complete(job);
    }

    /** Removes a job from the queue. */
    void complete(Job job) {
        job.lease.acknowledge();
        jobs.finish(job);
    }
}
