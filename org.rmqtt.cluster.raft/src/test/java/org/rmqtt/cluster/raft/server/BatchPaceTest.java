package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** Runs clients against a model of the log, in simulated time. */
class BatchPaceTest {

    private static final long MILLI = 1_000_000;
    private static final long STEP = MILLI / 10;
    private static final long MAX_LINGER = 200 * MILLI;

    private record Result(int entries, long longestWait) {}

    /** One command arrives per step while fewer than {@code window} are pending. One entry is in flight at a time. */
    private static Result run(int commands, int window, long commitNanos, long maxLinger) {
        BatchPace pace = new BatchPace();
        Deque<Long> queued = new ArrayDeque<>();
        int submitted = 0;
        int inFlight = 0;
        long committedAt = 0;
        int entries = 0;
        long longestWait = 0;
        for (long now = 0; submitted < commands || !queued.isEmpty(); now += STEP) {
            if (inFlight > 0 && now >= committedAt) {
                inFlight = 0;
                pace.committed(commitNanos);
            }
            if (submitted < commands && queued.size() + inFlight < window) {
                queued.add(now);
                submitted++;
            }
            if (!queued.isEmpty()
                    && pace.delay(queued.size(), inFlight, now - queued.element(), maxLinger, now) == 0
                    && inFlight == 0) {
                longestWait = Math.max(longestWait, now - queued.element());
                inFlight = queued.size();
                queued.clear();
                pace.sent(inFlight);
                committedAt = now + commitNanos;
                entries++;
            }
        }
        return new Result(entries, longestWait);
    }

    @Test
    void aSingleCommandNeverWaits() {
        assertThat(run(100, 1, 5 * MILLI, MAX_LINGER)).isEqualTo(new Result(100, 0));
    }

    @Test
    void aFewClientsWaitOnlyForTheEntryInFlight() {
        assertThat(run(1000, BatchPace.MIN_PENDING - 1, 5 * MILLI, MAX_LINGER).longestWait())
                .isLessThanOrEqualTo(5 * MILLI);
    }

    @Test
    void aStormNeedsAQuarterOfTheEntries() {
        assertThat(run(10_000, 256, 5 * MILLI, 0).entries()).isBetween(200, 202);
        assertThat(run(10_000, 256, 5 * MILLI, MAX_LINGER).entries()).isBetween(50, 56);
    }

    @Test
    void aSteadyStreamWaitsFourCommitLatenciesOrTheConfiguredTime() {
        assertThat(run(10_000, 10_000, 5 * MILLI, MAX_LINGER).longestWait()).isBetween(19 * MILLI, 20 * MILLI);
        assertThat(run(10_000, 10_000, 5 * MILLI, 8 * MILLI).longestWait()).isEqualTo(8 * MILLI);
    }

    @Test
    void aBatchIsSentWhenArrivalsStop() {
        // 3.2 ms of arrivals, and one commit latency without any
        assertThat(run(10_000, 32, 5 * MILLI, MAX_LINGER).longestWait()).isLessThan(14 * MILLI);
    }
}
