package org.rmqtt.queue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;

/** The leased messages that wait for a consumer, for their backoff, or for an earlier message of their key. The lease window bounds them. */
final class Jobs {
    /** A place in a line: by the tick from which the job may be delivered, and then by arrival. */
    record Position(long dueAt, long sequence) implements Comparable<Position> {
        static final Position START = new Position(0, 0);

        @Override
        public int compareTo(Position other) {
            return dueAt == other.dueAt ? Long.compare(sequence, other.sequence) : Long.compare(dueAt, other.dueAt);
        }
    }

    /** Jobs that suit the same consumers, so that only the first one has to be inspected. */
    final class Line implements Job.Place {
        private final NavigableMap<Position, Job> jobs = new TreeMap<>();

        void add(Job job, long dueAt) {
            job.state = Job.State.WAITING;
            job.line = this;
            job.position = new Position(dueAt, ++sequence);
            jobs.put(job.position, job);
        }

        /** The first job, if it is due. */
        @Nullable
        Job first() {
            return ifDue(jobs.firstEntry());
        }

        @Nullable
        Job after(Position position) {
            return ifDue(jobs.higherEntry(position));
        }

        @Override
        public void remove(Job job) {
            jobs.remove(job.position);
        }

        private @Nullable Job ifDue(Map.@Nullable Entry<Position, Job> entry) {
            return entry == null || entry.getKey().dueAt > ticks.now() ? null : entry.getValue();
        }
    }

    /** Never delivered. */
    final JobList fresh = new JobList();

    /** Delivered, but not known to have been tried. */
    final Line returned = new Line();

    /** Rejected, timed out once, or the oldest message of one lost connection. */
    final Line failed = new Line();

    /** Timed out repeatedly. These may occupy a consumer for long, so the others go first. */
    final Line slow = new Line();

    /** These go only to an idle consumer, so that they are its oldest message if they end its connection again. */
    final Line forIdleConsumer = new Line();

    /** Some consumers cannot receive these, so each consumer has a cursor in this line. */
    final Line restricted = new Line();

    private final List<Line> lines = List.of(returned, failed, slow, forIdleConsumer, restricted);
    private final QueueDefinition definition;
    private final Ticks ticks;
    private long bytes;

    /** For each key that has an unfinished job, the later ones. */
    private final Map<String, JobList> keys = new HashMap<>();

    private final LinkedSet<Job> unfinished = new LinkedSet<>();
    private long sequence;

    Jobs(QueueDefinition definition, Ticks ticks) {
        this.definition = definition;
        this.ticks = ticks;
    }

    void add(Job job) {
        unfinished.add(job);
        bytes += job.bytes();
        JobList behind = successors(job);
        if (behind == null && definition.isOrdered()) {
            keys.put(definition.keyOf(job.message), new JobList());
        }
        (behind == null ? fresh : behind).add(job);
    }

    private @Nullable JobList successors(Job job) {
        return definition.isOrdered() ? keys.get(definition.keyOf(job.message)) : null;
    }

    /** The job with the most failures, and the oldest of those; empty if none has failed. */
    Optional<Job> mostFailed(Predicate<Job> test) {
        return unfinished.stream()
                .filter(job -> job.attempts.failures() > 0 && job.state != Job.State.FAILED)
                .filter(job -> !job.isProcessed && !job.lease.isWithdrawn() && test.test(job))
                .reduce((older, newer) -> newer.attempts.failures() > older.attempts.failures() ? newer : older);
    }

    /** A job is to be delivered again from a tick on. */
    void retry(Job job, long dueAt) {
        if (job.timeouts > 1) {
            slow.add(job, dueAt);
        } else if (job.needsIdleConsumer) {
            forIdleConsumer.add(job, dueAt);
        } else {
            (job.isRetry() ? failed : returned).add(job, dueAt);
        }
    }

    /** Of all unfinished jobs. */
    long bytes() {
        return bytes;
    }

    boolean isLast(Job job) {
        return unfinished.size() == 1 && unfinished.contains(job);
    }

    boolean hasDue() {
        if (fresh.size() > 0) {
            return true;
        }
        for (Line line : lines) {
            if (line.first() != null) {
                return true;
            }
        }
        return false;
    }

    /** Removes a job from its line. */
    void take(Job job) {
        if (job.line != null) {
            job.line.remove(job);
            job.line = null;
        }
    }

    List<Job> waiting(Predicate<Job> test) {
        return unfinished.stream()
                .filter(job -> job.state == Job.State.WAITING && test.test(job))
                .toList();
    }

    /** If it was the first job of its key, the next one may follow. */
    void finish(Job job) {
        if (!unfinished.remove(job)) {
            return;
        }
        bytes -= job.bytes();
        JobList behind = successors(job);
        if (behind != null && !behind.contains(job)) {
            Job next = behind.first();
            if (next == null) {
                keys.remove(definition.keyOf(job.message));
            } else {
                take(next);
                fresh.add(next);
            }
        }
        take(job);
        job.state = Job.State.DONE;
    }

    /** How many leases are open for jobs that the next free consumer might not get. */
    int unavailable() {
        return unfinished.size() - fresh.size();
    }
}
