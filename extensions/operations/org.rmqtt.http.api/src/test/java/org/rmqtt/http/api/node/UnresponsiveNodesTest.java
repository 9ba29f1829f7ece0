package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class UnresponsiveNodesTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final List<CompletableFuture<String>> probes = new ArrayList<>();
    private long now;
    private final UnresponsiveNodes nodes = new UnresponsiveNodes(() -> now, timers::add, node -> {
        probes.add(new CompletableFuture<>());
        return probes.get(probes.size() - 1);
    });

    private void timeOut(CompletableFuture<String> response) {
        now += TimeUnit.SECONDS.toNanos(5);
        response.completeExceptionally(new TimeoutException());
    }

    private void freeze(long node) {
        CompletableFuture<String> response = new CompletableFuture<>();
        nodes.await(node, response);
        timeOut(response);
    }

    private boolean failsFast(long node) {
        CompletableFuture<String> result = nodes.await(node, new CompletableFuture<>());
        timers.forEach(Runnable::run);
        return result.isCompletedExceptionally();
    }

    @Test
    void requestsFailFastFromATimeoutUntilAProbeSucceeds() {
        assertThat(failsFast(2)).isFalse();
        freeze(2);
        freeze(2);
        assertThat(probes).hasSize(1);
        assertThat(failsFast(2)).isTrue();
        assertThat(failsFast(3)).isFalse();
        timeOut(probes.get(0));
        assertThat(failsFast(2)).isTrue();
        probes.get(1).complete("ok");
        assertThat(failsFast(2)).isFalse();
        assertThat(probes).hasSize(2);
    }

    @Test
    void aNodeThatRecoversWithinTheGracePeriodIsAwaited() {
        freeze(2);
        CompletableFuture<String> response = new CompletableFuture<>();
        CompletableFuture<String> result = nodes.await(2, response);
        probes.get(0).complete("ok");
        timers.forEach(Runnable::run);
        response.complete("late");
        assertThat(result).isCompletedWithValue("late");
    }

    @Test
    void anImmediateFailureIsNoTimeout() {
        nodes.await(2, CompletableFuture.failedFuture(new IllegalStateException("connection refused")));
        assertThat(probes).isEmpty();
        freeze(2);
        probes.get(0).completeExceptionally(new IllegalStateException("connection refused"));
        assertThat(probes).hasSize(1);
        assertThat(failsFast(2)).isFalse();
    }
}
