package org.rmqtt.core.limits.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.EvictionPlan.Candidate;

class EvictionPlanTest {
    private static final long PERCENT = 1_000_000;

    /** The oldest first. */
    private final List<Candidate> candidates = new ArrayList<>();

    private void add(String name, int count, long bytes) {
        for (int i = 0; i < count; i++) {
            candidates.add(new Candidate(name + i, candidates.size(), bytes, false));
        }
    }

    private List<String> evicted(int percent, boolean hasOtherLargeOwner) {
        StoreUsage usage = new StoreUsage(percent * PERCENT, 100 * PERCENT);
        return EvictionPlan.of(usage, hasOtherLargeOwner, candidates::stream).stream()
                .map(Candidate::clientId)
                .toList();
    }

    @Test
    void smallSessionsStayBesideLargerOnesThatAreYounger() {
        add("device", 10_000, 1000);
        add("laptop", 15, 5 * PERCENT);
        assertThat(evicted(86, false)).containsExactly("laptop0", "laptop1");
    }

    @Test
    void nothingIsEvictedForAGainThatDoesNotMatter() {
        add("device", 1000, 1000);
        assertThat(evicted(99, false)).isEmpty();
    }

    @Test
    void besideALargeOwnerSmallSessionsStayUntilTheyFillTheReserve() {
        add("page", 200, PERCENT / 10);
        assertThat(evicted(94, true)).isEmpty();
        assertThat(evicted(96, true)).startsWith("page0").hasSizeBetween(60, 61);
    }
}
