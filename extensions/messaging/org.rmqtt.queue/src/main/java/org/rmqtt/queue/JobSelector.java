package org.rmqtt.queue;

import java.time.Duration;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.retry.FailurePolicy;

/** Chooses the next job for a consumer: retries first, unless they would starve the other messages. */
final class JobSelector {
    private final Jobs jobs;
    private final Set<Worker> workers;
    private final FailurePolicy policy;
    private final Ticks ticks;
    private final QueueDefinition definition;

    /** The consumer that gets no messages, because a job waits for an idle one. */
    private @Nullable Worker draining;

    JobSelector(Jobs jobs, Set<Worker> workers, FailurePolicy policy, Ticks ticks, QueueDefinition definition) {
        this.jobs = jobs;
        this.workers = workers;
        this.policy = policy;
        this.ticks = ticks;
        this.definition = definition;
    }

    /**
     * Null if there is none, or if the consumer is being drained.
     *
     * @param areRetriesFailing whether a retry has failed since the last success
     */
    @Nullable
    Job next(Worker worker, boolean areRetriesFailing) {
        Job untried = nextUntried(worker);
        boolean isUntriedTurn = worker.isProbed() ? !worker.hadFresh : areRetriesFailing && !worker.health.isWorking();
        if ((untried != null && isUntriedTurn) || (worker.isUnresponsive && worker.active > 0)) {
            return untried;
        }
        Job forIdle = jobs.forIdleConsumer.first();
        if (forIdle != null && suits(forIdle, worker)) {
            if (worker.active == 0) {
                draining = null;
                return forIdle;
            }
            if (drains(worker)) {
                return null;
            }
        }
        Job retry = jobs.failed.first();
        if (retry != null && suits(retry, worker)) {
            return retry;
        }
        Job slow = jobs.slow.first();
        return slow != null && (untried == null || hasWaited(slow, definition.blockedTimeout())) && suits(slow, worker)
                ? slow
                : untried;
    }

    private boolean hasWaited(Job job, Duration time) {
        return ticks.now() - job.position.dueAt() >= Ticks.of(time);
    }

    private boolean drains(Worker worker) {
        if (draining == null || !draining.health.isWorking()) {
            draining = worker;
        }
        return draining == worker && worker.health.isWorking();
    }

    private @Nullable Job nextUntried(Worker worker) {
        Job job = jobs.returned.first();
        job = job == null ? nextRestricted(worker) : job;
        if (job != null) {
            return job;
        }
        // bad messages often come in a series, so the newest one is the best probe
        return worker.health.isDown() ? jobs.fresh.last() : jobs.fresh.first();
    }

    private @Nullable Job nextRestricted(Worker worker) {
        Job job = jobs.restricted.after(worker.cursor);
        while (job != null && job.excludes(worker, ticks.now())) {
            worker.cursor = job.position;
            job = jobs.restricted.after(worker.cursor);
        }
        return job == null || policy.suits(job.attempts, worker.health) || !hasAlternative(job, worker) ? job : null;
    }

    private boolean suits(Job job, Worker worker) {
        return policy.suits(job.attempts, worker.health) && !(worker.isUnresponsive && hasAlternative(job, worker));
    }

    private boolean hasAlternative(Job job, Worker worker) {
        return workers.stream()
                .anyMatch(other -> other != worker
                        && !other.isUnresponsive
                        && !other.health.isDown()
                        && !job.excludes(other, ticks.now())
                        && policy.suits(job.attempts, other.health));
    }
}
