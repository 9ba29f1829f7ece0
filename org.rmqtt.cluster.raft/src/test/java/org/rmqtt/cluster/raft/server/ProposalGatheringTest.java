package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs a leader with the followers 2 and 3 in simulated time. */
class ProposalGatheringTest {

    private static final long MILLI = 1_000_000;
    private static final long COMMIT = 10 * MILLI;
    private static final long MAX_LINGER = 200 * MILLI;
    private static final int LARGE = BatchPace.MIN_PENDING;

    private final ProposalGathering gathering = new ProposalGathering();

    private long delay(Map<Long, Integer> queued, long now) {
        return gathering.delay(queued, COMMIT, MAX_LINGER, now);
    }

    /** In each round, the three nodes have a batch 5 ms after each other. Returns the number of entries. */
    private int entries(int rounds, int commands) {
        long[] nodes = {Waiting.OWN, 2, 3};
        Map<Long, Integer> queued = new HashMap<>();
        int entries = 0;
        for (int millis = 0; millis < 100 * rounds; millis++) {
            int turn = millis % 100 / 5;
            if (millis % 5 == 0 && turn < nodes.length) {
                queued.put(nodes[turn], commands);
            }
            if (!queued.isEmpty() && delay(queued, millis * MILLI) == 0) {
                gathering.appended(queued);
                queued.clear();
                entries++;
            }
        }
        return entries;
    }

    @Test
    void threeNodesUnderLoadShareOneEntryPerRound() {
        assertThat(entries(1, LARGE)).isLessThanOrEqualTo(3);
        assertThat(entries(100, LARGE)).isEqualTo(100);
    }

    @Test
    void nodesWithoutLoadAreNotAwaited() {
        assertThat(entries(100, LARGE - 1)).isEqualTo(300);
        assertThat(delay(Map.of(2L, LARGE), 0)).isZero();
    }

    @Test
    void aLoneClientOnAnyNodeEndsTheWait() {
        gathering.appended(Map.of(2L, LARGE, 3L, LARGE));

        assertThat(delay(Map.of(Waiting.OWN, 1), 0)).isZero();
        assertThat(delay(Map.of(2L, 1), 0)).isZero();
        assertThat(delay(Map.of(2L, LARGE), 0)).isPositive();
        assertThat(delay(Map.of(2L, LARGE, Waiting.OWN, 1), 0)).isZero();
        assertThat(delay(Map.of(2L, LARGE, 4L, 1), 0)).isZero();
    }

    @Test
    void theOnlyNodeUnderLoadNeverWaits() {
        gathering.appended(Map.of(2L, LARGE));

        assertThat(delay(Map.of(2L, LARGE), 0)).isZero();
    }

    @Test
    void theWaitIsBounded() {
        gathering.appended(Map.of(3L, LARGE));
        Map<Long, Integer> queued = Map.of(2L, LARGE);

        assertThat(delay(queued, 0)).isEqualTo(2 * COMMIT);
        assertThat(gathering.delay(queued, 1000 * MILLI, MAX_LINGER, 0)).isEqualTo(50 * MILLI);
        assertThat(gathering.delay(queued, COMMIT, 0, 0)).isZero();
        assertThat(delay(queued, COMMIT)).isEqualTo(COMMIT);
        assertThat(delay(queued, 2 * COMMIT)).isZero();
    }

    @Test
    void aNodeThatStopsProposingDelaysThreeEntries() {
        gathering.appended(Map.of(3L, LARGE));
        Map<Long, Integer> queued = Map.of(2L, LARGE);

        for (int entry = 0; entry < 3; entry++) {
            assertThat(delay(queued, entry * 100L * MILLI)).isEqualTo(2 * COMMIT);
            gathering.appended(queued);
        }

        assertThat(delay(queued, 300 * MILLI)).isZero();
    }
}
