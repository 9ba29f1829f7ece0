package org.rmqtt.simulator.party;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fails at a wait that the party's own speed does not explain. It compares one stage, publishing or consuming, with an ideal FIFO server.
 * Times are in simulated milliseconds.
 */
final class WaitCheck {
    /** The stage may be this much slower than the ideal one. */
    private static final int SLOWDOWN = 2;

    private final String stage;
    private final List<Pause> pauses = new ArrayList<>();

    /** A time in which the party itself prevents progress. */
    private record Pause(long from, long to) {}

    /**
     * One message at the stage.
     *
     * @param cost what the ideal server needs for it
     * @param isReplay whether it is a retained message, which goes only before the live messages of its own subscription
     */
    record Job(TrackedMessage message, long ready, long done, double cost, boolean isReplay) {}

    WaitCheck(String stage) {
        this.stage = stage;
    }

    /** Pauses are added in the order of their beginnings. */
    void addPause(long from, long to) {
        pauses.add(new Pause(from, to));
    }

    /** Checks jobs in FIFO order. The allowance covers what is in flight: windows, round trips and disk writes. */
    void check(List<Job> jobs, long allowance) {
        checkEachWait(jobs, allowance);
        checkThroughput(jobs, allowance);
    }

    /** A message is next when it is ready and all messages ahead of it are done. */
    private void checkEachWait(List<Job> jobs, long allowance) {
        Map<String, Long> replaysDone = new HashMap<>();
        long liveDone = 0;
        for (Job job : jobs) {
            String subscription = job.message().subscription();
            if (job.isReplay()) {
                replaysDone.merge(subscription, job.done(), Math::max);
                continue;
            }
            long next = Math.max(start(job), Math.max(liveDone, replaysDone.getOrDefault(subscription, 0L)));
            if (job.done() - next > allowance) {
                throw new AssertionError(
                        "%s wait: %s was next at %d ms, and waited %d ms while %d others passed; the party explains %d ms"
                                .formatted(
                                        stage,
                                        job.message(),
                                        next,
                                        job.done() - next,
                                        jobs.stream()
                                                .filter(other -> other.done() > next && other.done() < job.done())
                                                .count(),
                                        allowance));
            }
            liveDone = Math.max(liveDone, job.done());
        }
    }

    /** Short waits must not add up either. */
    private void checkThroughput(List<Job> jobs, long allowance) {
        double deadline = 0;
        long done = 0;
        for (Job job : jobs) {
            deadline = Math.max(deadline, (double) start(job)) + SLOWDOWN * job.cost();
            done = Math.max(done, job.done());
        }
        if (done > deadline + allowance) {
            throw new AssertionError("%s throughput: %d messages were done at %d ms; the party explains %d ms"
                    .formatted(stage, jobs.size(), done, (long) deadline + allowance));
        }
    }

    /** When a job is ready, or when the last pause ends that has begun before it was done. */
    private long start(Job job) {
        long start = job.ready();
        for (Pause pause : pauses) {
            start = pause.from() <= job.done() ? Math.max(start, pause.to()) : start;
        }
        return start;
    }
}
