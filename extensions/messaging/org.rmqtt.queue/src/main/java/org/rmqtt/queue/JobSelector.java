package org.rmqtt.queue;

import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.retry.FailurePolicy;

/** Chooses the next job for a consumer, so that a further failure tells whether the message or the consumer is at fault. */
final class JobSelector {
    private final Jobs jobs;
    private final List<Jobs.Line> retries;
    private final Set<Worker> workers;
    private final FailurePolicy policy;
    private final Ticks ticks;

    /** How long a job waits for the kind of consumer that it prefers. */
    private final long patienceTicks;

    JobSelector(Jobs jobs, Set<Worker> workers, FailurePolicy policy, Ticks ticks, long patienceTicks) {
        this.jobs = jobs;
        this.retries = List.of(jobs.suspects, jobs.failed, jobs.returned);
        this.workers = workers;
        this.policy = policy;
        this.ticks = ticks;
        this.patienceTicks = patienceTicks;
    }

    /** Null if there is none, or if the consumer must first answer its messages to get a suspect. */
    @Nullable
    Job next(Worker worker) {
        // bad messages often come in a series, so the newest one is the best probe
        Job fresh = worker.health.isDown() ? jobs.fresh.last() : jobs.fresh.first();
        Job retry = nextRetry(worker);
        // retries go first, but must not starve the successes that are the evidence against them
        boolean isFreshTurn = worker.isProbed() && !worker.hadFresh;
        if (retry == null || (fresh != null && isFreshTurn)) {
            return fresh;
        }
        return retry.isSuspect() && worker.active > 0 ? null : retry;
    }

    private @Nullable Job nextRetry(Worker worker) {
        Job first = jobs.forNewConsumer.first();
        if (first != null && (isOverdue(first) ? suits(first, worker) : worker.isNew())) {
            return first;
        }
        Job restricted = nextRestricted(worker);
        if (restricted != null) {
            return restricted;
        }
        // a new connection first shows that it works, or bad messages that each end one would starve all others
        boolean needsProof = worker.isNew() && (jobs.fresh.first() != null || jobs.returned.first() != null);
        for (Jobs.Line line : retries) {
            Job job = line.first();
            boolean isDeferred = job != null && needsProof && job.attempts.failures() > 0;
            if (job != null && !isDeferred && suits(job, worker) && !prefersAnother(job, worker)) {
                return job;
            }
        }
        return null;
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

    private boolean prefersAnother(Job job, Worker worker) {
        return job.failedAt == worker && !isOverdue(job) && hasAlternative(job, worker);
    }

    private boolean isOverdue(Job job) {
        return ticks.now() - job.position.dueAt() >= patienceTicks;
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
