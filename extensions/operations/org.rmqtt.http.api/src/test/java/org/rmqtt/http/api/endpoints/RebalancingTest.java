package org.rmqtt.http.api.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RebalancingTest {
    private final List<String> redirected = new ArrayList<>();
    private final Queue<Runnable> steps = new ArrayDeque<>();

    /** Five clients that reconnect to the same node. */
    private Rebalancing start(long planned, double perStep) {
        Rebalancing rebalancing = new Rebalancing(
                wanted -> {
                    Stream.of("a", "b", "c", "d", "e").filter(wanted).forEach(redirected::add);
                    return CompletableFuture.completedFuture(null);
                },
                planned,
                perStep);
        rebalancing.run(steps::add);
        return rebalancing;
    }

    private List<Integer> totals() {
        List<Integer> totals = new ArrayList<>(List.of(redirected.size()));
        while (!steps.isEmpty()) {
            steps.remove().run();
            totals.add(redirected.size());
        }
        return totals;
    }

    @Test
    void aFractionalRateIsSpreadOverSteps() {
        start(2, 0.5);
        assertThat(totals()).containsExactly(0, 1, 1, 2);
    }

    @Test
    void itEndsWhenEveryClientWasRedirectedOnce() {
        Rebalancing rebalancing = start(100, 2);
        assertThat(totals()).containsExactly(2, 4, 5);
        assertThat(redirected).doesNotHaveDuplicates();
        assertThat(rebalancing.progress(1).get("running").getAsBoolean()).isFalse();
    }

    @Test
    void nobodyIsRedirectedAfterItIsCancelled() {
        start(5, 2).cancel();
        assertThat(totals()).containsOnly(2);
    }
}
